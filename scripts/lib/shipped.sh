# shellcheck shell=bash
# Sourced after setup.sh. The one definition of the configuration that is shipped: the package, the quickstart and the
# tests all build through it, in .build/shipped, so they run the same binary.

# shipped_folder ROOT: where the programs and the test bundle are.
shipped_folder() { printf '%s\n' "$1/.build/shipped/release"; }

# link_test_support FOLDER: Swift's static runtime lacks the testing modules, and its shared runtime, which a test
# bundle links, lacks some archives that statically compiled code names. FOLDER gets links to both. The program uses
# nothing from it.
link_test_support() {
    local lib file name
    lib=$(dirname "$(readlink -f "$(command -v swift)")")/../lib
    mkdir -p "$1"
    for file in "$lib"/swift/linux/*.swiftmodule; do
        name=$(basename "$file")
        [ -e "$lib/swift_static/linux/$name" ] || ln -sfn "$file" "$1/$name"
    done
    for file in "$lib"/swift_static/linux/*.a; do
        name=$(basename "$file" .a)
        [ -e "$lib/swift/linux/$name.so" ] || ln -sfn "$file" "$1/$name.a"
    done
}

# build_shipped ROOT ARGUMENTS...: optimized, with the Swift runtime linked in, and with no trace of where it was built.
build_shipped() {
    local map="$1=/quloud" scratch=$1/.build/shipped
    link_test_support "$scratch/test-support"
    QULOUD_TEST_TARGETS=shipped quiet_build --package-path "$1" --configuration release --scratch-path "$scratch" \
        --static-swift-stdlib --disable-local-rpath -debug-info-format none \
        -Xswiftc -debug-prefix-map -Xswiftc "$map" -Xcc "-ffile-prefix-map=$map" -Xcxx "-ffile-prefix-map=$map" \
        -Xlinker -z -Xlinker now -Xswiftc "-I$scratch/test-support" -Xlinker "-L$scratch/test-support" "${@:2}"
}

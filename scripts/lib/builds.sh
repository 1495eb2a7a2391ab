# shellcheck shell=bash
# Sourced after setup.sh. The one definition of each build, so that the package, the tests and the benchmarks all run the
# same program. docs/contributing/testing.md describes them.

# shellcheck disable=SC2034  # For the scripts that source this one.
quloud_bundle=quloudPackageTests.xctest

# built NAME: the folder with the programs of that build.
built() { printf '%s\n' "${root:?}/.build/programs/$1"; }

# build_folder NAME: where the objects of that build are.
build_folder() { printf '%s\n' "${quloud_cache:?}/builds/$1"; }

# source_commit: what `quloud version` names; with "+changes" if the sources differ from it.
source_commit() {
    local commit
    commit=$(git -C "$root" rev-parse HEAD 2>/dev/null) || return 0
    [ -z "$(git -C "$root" status --porcelain -- Sources Package.swift)" ] || commit+=+changes
    printf '%s\n' "$commit"
}

# toolchain: the compiler and the libraries, with their versions.
toolchain() {
    readlink -f "$(command -v swift)"
    swift --version 2>/dev/null
    dpkg-query --show libc6-dev binutils "${quloud_build_packages[@]:?}" 2>/dev/null || true
}

# link_test_support FOLDER: Swift's static runtime lacks the testing modules, and its shared runtime, which a test
# bundle links, lacks some archives that statically compiled code names. FOLDER gets links to both. The program uses
# nothing from it.
link_test_support() {
    local lib file name
    lib=$(dirname "$(readlink -f "$(command -v swift)")")/../lib
    for file in "$lib"/swift/linux/*.swiftmodule; do
        name=$(basename "$file")
        [ -e "$lib/swift_static/linux/$name" ] || ln -s "$file" "$1/$name" || return
    done
    for file in "$lib"/swift_static/linux/*.a; do
        name=$(basename "$file" .a)
        [ -e "$lib/swift/linux/$name.so" ] || ln -s "$file" "$1/$name.a" || return
    done
}

# lacks_testing_overlay: Debian's Swift has this module without its library. No test uses anything from it.
lacks_testing_overlay() {
    [ ! -e "$(dirname "$(readlink -f "$(command -v swift)")")/../lib/swift/linux/lib_Testing_Foundation.so" ]
}

# make_empty_overlay FOLDER
make_empty_overlay() { echo '!<arch>' >"$1/lib_Testing_Foundation.a"; }

# compile_sanitizer_support SOURCE FOLDER: what a sanitizer cannot know of Swift's own libraries.
compile_sanitizer_support() {
    local symbolizer
    symbolizer=$(swift_clang --print-prog-name=llvm-symbolizer)
    swift_clang -O2 -fPIC -c -DQULOUD_SYMBOLIZER="\"$symbolizer\"" -o "$2/support.o" "$1"
}

# build NAME PROGRAM...: NAME is shipped, quick, debug, release, vectors or fuzz; "quick-thread" and the like add a sanitizer.
# A PROGRAM is a product or $quloud_bundle. $quloud_destination may name SwiftPM's description of another processor.
build() {
    local name=$1 setting support source variables=() arguments=(-debug-info-format none)
    setting=$(toolchain)
    case ${name%-*} in
        shipped)
            support=$(cached test-support "$setting" link_test_support) || return
            local map
            map="$(realpath --canonicalize-missing "$(build_folder "$name")")=/quloud"
            variables=(QULOUD_TEST_TARGETS=shipped)
            arguments+=(--configuration release --static-swift-stdlib --disable-local-rpath
                -Xlinker -z -Xlinker now -Xlinker -z -Xlinker relro
                -Xswiftc -debug-prefix-map -Xswiftc "$map" -Xcc "-ffile-prefix-map=$map" -Xcxx "-ffile-prefix-map=$map"
                -Xswiftc "-I$support" -Xlinker "-L$support") ;;
        # Whole modules at once, which takes half the processor time of a debug build.
        quick)
            variables=(QULOUD_UNOPTIMIZED=1)
            arguments+=(--configuration release -Xswiftc -enable-testing) ;;
        vectors)
            variables=(QULOUD_TEST_TARGETS=vectors)
            arguments+=(--configuration release -Xswiftc -enable-testing) ;;
        release) arguments+=(--configuration release -Xswiftc -enable-testing) ;;
        # The gold linker gives up on instrumented code.
        fuzz)
            variables=(QULOUD_FUZZ=1)
            arguments+=(--configuration release -Xswiftc "-sanitize=fuzzer,address" -Xswiftc -use-ld=lld
                -Xcc "-fsanitize=fuzzer-no-link,address" -Xcxx "-fsanitize=fuzzer-no-link,address"
                -Xswiftc -gline-tables-only -Xcc -gline-tables-only) ;;
        debug) ;;
        *) fail "there is no build $name" ;;
    esac
    if [[ $name = *-* ]]; then
        source=$root/scripts/lib/sanitizers/${name#*-}.c
        support=$(cached sanitizer "$setting$(cat "$source")" compile_sanitizer_support "$source") || return
        # Reports need only line numbers, and full debug information is slow to build.
        arguments+=(--sanitize "${name#*-}" -Xlinker "$support/support.o"
            -Xswiftc -gline-tables-only -Xcc -gline-tables-only)
    fi
    if lacks_testing_overlay; then
        support=$(cached testing-overlay '' make_empty_overlay) || return
        arguments+=(-Xlinker "-L$support")
    fi
    [ -z "${quloud_destination:-}" ] || arguments+=(--destination "$quloud_destination")
    shift
    env -u QULOUD_TEST_TARGETS -u QULOUD_UNOPTIMIZED "${variables[@]}" "QULOUD_COMMIT=${QULOUD_COMMIT-$(source_commit)}" \
        python3 -B "$root/scripts/lib/build_cache.py" "$root" "$(build_folder "$name")" "$(built "$name")" \
        --setting "$setting" "${@/#/--program=}" -- "${arguments[@]}"
}

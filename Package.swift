// swift-tools-version: 6.2
import PackageDescription

// SwiftPM caches this file's result until it or the environment changes, so the scripts pass the commit in a variable.
let commit = Context.environment["QULOUD_COMMIT"] ?? Context.gitInformation?.currentCommit ?? ""

// The targets are the walls of the hexagon: arrows point inwards, and the compiler refuses the wrong import.
// docs/internals/architecture.md tells what lives where.
let package = Package(
    name: "quloud",
    products: [.executable(name: "quloud", targets: ["quloud"])],
    targets: [
        // C and C++ libraries from Debian, each behind a module map or a small C interface.
        .systemLibrary(name: "CSodium", pkgConfig: "libsodium", providers: [.apt(["libsodium-dev"])]),
        .systemLibrary(name: "CCrypto", pkgConfig: "libcrypto", providers: [.apt(["libssl-dev"])]),
        .systemLibrary(name: "CZstd", pkgConfig: "libzstd", providers: [.apt(["libzstd-dev"])]),
        .systemLibrary(name: "CSQLite", pkgConfig: "sqlite3", providers: [.apt(["libsqlite3-dev"])]),
        .systemLibrary(name: "CQREncode", pkgConfig: "libqrencode", providers: [.apt(["libqrencode-dev"])]),
        .systemLibrary(name: "CArchive", pkgConfig: "libarchive", providers: [.apt(["libarchive-dev"])]),
        .systemLibrary(name: "CISAL", pkgConfig: "libisal", providers: [.apt(["libisal-dev"])]),
        .systemLibrary(name: "CCurl", pkgConfig: "libcurl", providers: [.apt(["libcurl4-openssl-dev"])]),
        .systemLibrary(name: "CAvahi", providers: [.apt(["libavahi-client-dev"])]),
        .systemLibrary(
            name: "CMicroHTTPD", pkgConfig: "libmicrohttpd", providers: [.apt(["libmicrohttpd-dev"])]),
        .systemLibrary(name: "CNATS", providers: [.apt(["libnats-dev"])]),
        .target(name: "CTOML"),
        .target(name: "CFuse", linkerSettings: [.linkedLibrary("fuse3")]),
        .target(name: "CSystem"),
        // Only the program depends on it, so a new commit rebuilds little.
        .target(name: "CBuild", cSettings: [.define("QULOUD_COMMIT", to: "\"\(commit)\"")]),
        // In debug builds, too: tests hash and prove as much as users do.
        .target(name: "CKernels", cSettings: [.unsafeFlags(["-O2"])]),

        // What the core may lean on: cryptography, compression, erasure coding, and the operating system's plain facts.
        .target(name: "QuloudCrypto", dependencies: ["CSodium", "CCrypto", "CKernels"]),
        .target(name: "QuloudZstd", dependencies: ["CZstd"]),
        .target(name: "QuloudErasure", dependencies: ["CISAL"]),
        .target(name: "QuloudSystem", dependencies: ["CSystem"]),

        // The hexagon.
        .target(name: "QuloudCore", dependencies: ["QuloudCrypto", "QuloudZstd", "QuloudErasure"]),

        // Adapters: the core and one technology each, never one another.
        .target(name: "QuloudSQLite", dependencies: ["QuloudCore", "QuloudSystem", "CSQLite"]),
        .target(name: "QuloudFiles", dependencies: ["QuloudCore", "QuloudSystem"]),
        .target(name: "QuloudNATS", dependencies: ["QuloudCore", "QuloudSystem", "CNATS"]),

        // Reads the repositories of other backup programs, by running them.
        .target(name: "QuloudMigration", dependencies: ["QuloudCore", "QuloudSystem"]),

        // Finds invitations on the local network.
        .target(name: "QuloudDiscovery", dependencies: ["CAvahi"]),

        // Sends messages to web servers.
        .target(name: "QuloudHTTP", dependencies: ["QuloudSystem", "CCurl"]),

        // What commands show snapshots through.
        .target(name: "QuloudArchive", dependencies: ["QuloudServices", "QuloudCore", "QuloudSystem", "CArchive"]),
        .target(name: "QuloudMount", dependencies: ["QuloudSystem", "CFuse"]),

        // The application: what owners' and holders' nodes do, over ports; and what people read of it.
        .target(name: "QuloudServices", dependencies: ["QuloudCore", "QuloudSystem"]),
        .target(
            name: "QuloudPresentation",
            dependencies: ["QuloudServices", "QuloudCore", "QuloudSystem", "CQREncode"]),

        // The node in a browser. Its style and script are files, and end up in the program.
        .target(
            name: "QuloudPage",
            dependencies: [
                "QuloudPresentation", "QuloudServices", "QuloudArchive", "QuloudCore", "QuloudCrypto", "QuloudSystem",
                "CMicroHTTPD",
            ], resources: [.embedInCode("Assets/page.css"), .embedInCode("Assets/page.js")]),

        // Composition root, and the commands.
        .target(
            name: "QuloudDaemon",
            dependencies: [
                "QuloudServices", "QuloudCore", "QuloudSQLite", "QuloudFiles", "QuloudNATS", "QuloudDiscovery",
                "QuloudHTTP", "QuloudMigration", "QuloudPage", "QuloudPresentation", "QuloudCrypto", "QuloudSystem",
                "CTOML",
            ]),
        .executableTarget(
            name: "quloud",
            dependencies: [
                "QuloudDaemon", "QuloudPresentation", "QuloudServices", "QuloudCore", "QuloudSystem", "QuloudArchive",
                "QuloudMount", "CBuild",
            ]),

        // Every parser that sees foreign bytes, in one list: for a test, and for the fuzzer below.
        .target(
            name: "QuloudForeignBytes",
            dependencies: [
                "QuloudCore", "QuloudCrypto", "QuloudZstd", "QuloudServices", "QuloudDaemon", "QuloudNATS",
                "QuloudSystem",
            ]),
        // How cost grows with catalog and index; for scripts/bench, not shipped.
        .executableTarget(
            name: "quloud-bench",
            dependencies: [
                "QuloudSQLite", "QuloudFiles", "QuloudCore", "QuloudCrypto", "QuloudErasure", "QuloudSystem",
            ]),

        // Tests.
        .target(name: "CFaultDisk"),
        .systemLibrary(name: "CJobHooks"),
        .target(name: "QuloudTestKit", dependencies: ["QuloudCore", "QuloudSystem", "CFaultDisk"]),
        .target(
            name: "QuloudSimulation",
            dependencies: [
                "QuloudServices", "QuloudCore", "QuloudCrypto", "QuloudSystem", "QuloudSQLite", "QuloudFiles",
                "QuloudDaemon", "QuloudPresentation", "QuloudTestKit", "CSodium", "CSQLite", "CJobHooks",
            ]),
        .executableTarget(
            name: "quloud-simulate", dependencies: ["QuloudSimulation", "QuloudSystem", "QuloudTestKit"]),
        .testTarget(
            name: "QuloudCryptoTests", dependencies: ["QuloudCrypto", "QuloudZstd", "QuloudErasure", "CSodium"]),
        .testTarget(
            name: "QuloudCoreTests", dependencies: ["QuloudCore", "QuloudServices", "QuloudTestKit"],
            exclude: ["Vectors"]),
        .testTarget(name: "QuloudSQLiteTests", dependencies: ["QuloudSQLite", "QuloudTestKit"]),
        .testTarget(name: "QuloudFilesTests", dependencies: ["QuloudFiles", "QuloudTestKit"]),
        .testTarget(name: "QuloudNATSTests", dependencies: ["QuloudNATS", "QuloudTestKit"]),
        .testTarget(name: "QuloudDiscoveryTests", dependencies: ["QuloudDiscovery", "QuloudSystem", "QuloudTestKit"]),
        .testTarget(name: "QuloudServicesTests", dependencies: ["QuloudServices", "QuloudTestKit"]),
        .testTarget(name: "QuloudPresentationTests", dependencies: ["QuloudPresentation", "QuloudServices"]),
        .testTarget(name: "QuloudPageTests", dependencies: ["QuloudPage", "QuloudTestKit"]),
        .testTarget(
            name: "QuloudDaemonTests",
            dependencies: ["QuloudDaemon", "QuloudServices", "QuloudSystem", "QuloudTestKit"]),
        .testTarget(name: "QuloudForeignBytesTests", dependencies: ["QuloudForeignBytes", "QuloudTestKit"]),
        .testTarget(
            name: "QuloudCommandTests",
            dependencies: ["quloud", "QuloudPresentation", "QuloudServices", "QuloudDaemon"]),
        .testTarget(name: "CompilerTests"),
        .testTarget(name: "ModelTests", dependencies: ["QuloudSystem"]),
        .testTarget(
            name: "CrashPointTests", dependencies: ["QuloudDaemon", "QuloudFiles", "QuloudSQLite", "QuloudTestKit"]),
        .testTarget(
            name: "EndToEndTests",
            dependencies: [
                "quloud", "QuloudServices", "QuloudNATS", "QuloudSQLite", "QuloudCore", "QuloudCrypto", "QuloudTestKit",
                "QuloudDaemon", "QuloudPresentation", "QuloudSystem",
            ]),
        .testTarget(
            name: "SimulationTests",
            dependencies: ["quloud-simulate", "QuloudSimulation", "QuloudSystem", "QuloudTestKit"]),
    ],
    swiftLanguageModes: [.v6],
    cxxLanguageStandard: .cxx17
)

// scripts/fuzz builds this, and everything below it, for libFuzzer; nobody else does.
if Context.environment["QULOUD_FUZZ"] != nil {
    package.targets.append(.executableTarget(name: "quloud-fuzz", dependencies: ["QuloudForeignBytes"]))
}

// scripts/test makes two builds, and compiles in each only what its tests need. Without the variable, all targets remain.
let shippedTests: Set = ["EndToEndTests", "SimulationTests", "CrashPointTests", "CompilerTests"]
switch Context.environment["QULOUD_TEST_TARGETS"] {
case "unit":
    let simulator: Set = ["QuloudSimulation", "quloud-simulate"]
    package.targets.removeAll { shippedTests.contains($0.name) || simulator.contains($0.name) }
case "shipped":
    let tools: Set = ["QuloudForeignBytes", "quloud-bench"]
    package.targets.removeAll { $0.type == .test && !shippedTests.contains($0.name) || tools.contains($0.name) }
    // These tests run the programs and import neither. Linked into the bundle, a program's optimized async entry point
    // can take the place of the bundle's own, because both get the same symbol.
    for target in package.targets where target.type == .test {
        target.dependencies.removeAll {
            if case .byNameItem(let name, _) = $0 { ["quloud", "quloud-simulate"].contains(name) } else { false }
        }
    }
    // Only unit tests run the conformance suites, and they are slow to optimize.
    package.targets.first { $0.name == "QuloudTestKit" }?.exclude = ["Conformance"]
default:
    break
}

let writtenInC: Set = ["CTOML", "CBuild", "CSystem", "CKernels", "CFaultDisk"]

for target in package.targets where [.regular, .executable, .test].contains(target.type) {
    guard !writtenInC.contains(target.name) else { continue }
    target.swiftSettings = [
        .enableUpcomingFeature("ExistentialAny"),
        .enableUpcomingFeature("MemberImportVisibility"),
        .treatAllWarnings(as: .error),
    ]
    // Across blocks, LLVM's dead-store elimination loses results of async functions: docs/internals/toolchain.md.
    // scripts/lost-stores looks at what it would do.
    if Context.environment["QULOUD_LOST_STORES"] == nil {
        target.swiftSettings?.append(.unsafeFlags(["-Xllvm", "-dse-memoryssa-otherbb-cost=1000000"]))
    }
    // The simulator is not shipped, so its tests may look inside it in every configuration.
    if target.name == "QuloudSimulation" {
        target.swiftSettings?.append(.unsafeFlags(["-enable-testing"], .when(configuration: .release)))
    }
    // What is tested is optimized in a release build. Optimizing the tests themselves takes longer than all of them run; but for those that
    // look at what the compiler makes of them.
    if target.type == .test, target.name != "CompilerTests" {
        target.swiftSettings?.append(.unsafeFlags(["-Onone"], .when(configuration: .release)))
    }
}

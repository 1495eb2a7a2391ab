// swift-tools-version: 6.2
import PackageDescription

// SwiftPM caches this file's result until it or the environment changes, so the scripts pass the commit in a variable.
let commit = Context.environment["QULOUD_COMMIT"] ?? Context.gitInformation?.currentCommit ?? ""

func debianLibrary(_ name: String, pkgConfig: String? = nil, package: String) -> Target {
    .systemLibrary(name: name, path: "Sources/Libraries/C/\(name)", pkgConfig: pkgConfig, providers: [.apt([package])])
}

// The targets are the walls of the hexagon: arrows point inwards, and the compiler refuses the wrong import.
// docs/contributing/architecture.md tells what lives where.
let package = Package(
    name: "quloud",
    products: [.executable(name: "quloud", targets: ["quloud"])],
    targets: [
        // Libraries in C and C++ from Debian, each behind a module map or a small C interface.
        debianLibrary("CSodium", pkgConfig: "libsodium", package: "libsodium-dev"),
        debianLibrary("CCrypto", pkgConfig: "libcrypto", package: "libssl-dev"),
        debianLibrary("CZstd", pkgConfig: "libzstd", package: "libzstd-dev"),
        debianLibrary("CSQLite", pkgConfig: "sqlite3", package: "libsqlite3-dev"),
        debianLibrary("CQREncode", pkgConfig: "libqrencode", package: "libqrencode-dev"),
        debianLibrary("CArchive", pkgConfig: "libarchive", package: "libarchive-dev"),
        debianLibrary("CISAL", pkgConfig: "libisal", package: "libisal-dev"),
        debianLibrary("CCurl", pkgConfig: "libcurl", package: "libcurl4-openssl-dev"),
        debianLibrary("CExpat", package: "libexpat1-dev"),
        debianLibrary("CAvahi", package: "libavahi-client-dev"),
        debianLibrary("CMicroHTTPD", pkgConfig: "libmicrohttpd", package: "libmicrohttpd-dev"),
        debianLibrary("CNATS", package: "libnats-dev"),
        debianLibrary("CSSL", pkgConfig: "libssl", package: "libssl-dev"),
        debianLibrary("CMiniUPnP", package: "libminiupnpc-dev"),
        .target(name: "CTOML", path: "Sources/Libraries/C/CTOML"),
        .target(name: "CFuse", path: "Sources/Libraries/C/CFuse", linkerSettings: [.linkedLibrary("fuse3")]),
        .target(name: "CSystem", path: "Sources/Libraries/C/CSystem"),
        // Only the program depends on it, so a new commit rebuilds little.
        .target(
            name: "CBuild", path: "Sources/Libraries/C/CBuild",
            cSettings: [.define("QULOUD_COMMIT", to: "\"\(commit)\"")]),
        // In debug builds, too: tests hash and prove as much as users do.
        .target(name: "CKernels", path: "Sources/Libraries/C/CKernels", cSettings: [.unsafeFlags(["-O2"])]),

        // Libraries: wrappers without any of Quloud's rules.
        .target(
            name: "QuloudCrypto", dependencies: ["CCrypto", "CKernels", "CSodium"], path: "Sources/Libraries/Crypto"),
        .target(name: "QuloudZstd", dependencies: ["CZstd"], path: "Sources/Libraries/Zstd"),
        .target(name: "QuloudErasure", dependencies: ["CISAL"], path: "Sources/Libraries/Erasure"),
        .target(name: "QuloudSystem", dependencies: ["CSystem"], path: "Sources/Libraries/System"),

        // Storage: the hexagon, a complete backup system by itself.
        .target(
            name: "QuloudCore", dependencies: ["QuloudCrypto", "QuloudErasure", "QuloudZstd"],
            path: "Sources/Storage/Core"),
        .target(
            name: "QuloudRuntime", dependencies: ["QuloudCore", "QuloudCrypto", "QuloudSystem"],
            path: "Sources/Storage/Runtime"),
        .target(
            name: "QuloudMembership", dependencies: ["QuloudCore", "QuloudCrypto", "QuloudRuntime", "QuloudSystem"],
            path: "Sources/Storage/Membership"),
        .target(
            name: "QuloudOwner", dependencies: ["QuloudCore", "QuloudCrypto", "QuloudRuntime", "QuloudZstd"],
            path: "Sources/Storage/Owner"),
        .target(
            name: "QuloudHolder", dependencies: ["QuloudCore", "QuloudCrypto", "QuloudRuntime"],
            path: "Sources/Storage/Holder"),
        .target(
            name: "QuloudLinks", dependencies: ["QuloudCore", "QuloudCrypto", "QuloudRuntime"],
            path: "Sources/Storage/Links"),
        .target(
            name: "QuloudServices",
            dependencies: [
                "QuloudCore", "QuloudHolder", "QuloudMembership", "QuloudOwner", "QuloudRuntime", "QuloudSystem",
            ],
            path: "Sources/Storage/Services"),

        // Extensions build on Storage, and only Jobs and Rooms on other extensions. BFV, Stores and Worker have their
        // adapters.
        .target(
            name: "QuloudDatabases",
            dependencies: [
                "QuloudCore", "QuloudCrypto", "QuloudOwner", "QuloudRuntime", "QuloudServices", "QuloudSystem",
            ],
            path: "Sources/Extensions/Databases"),
        .target(
            name: "QuloudDelegation",
            dependencies: [
                "QuloudCore", "QuloudCrypto", "QuloudHolder", "QuloudMembership", "QuloudOwner", "QuloudRuntime",
                "QuloudServices", "QuloudSystem",
            ], path: "Sources/Extensions/Delegation"),
        .target(
            name: "QuloudEventLogs",
            dependencies: [
                "QuloudCore", "QuloudCrypto", "QuloudOwner", "QuloudRuntime", "QuloudServices", "QuloudSystem",
                "QuloudZstd",
            ], path: "Sources/Extensions/EventLogs"),
        .target(
            name: "QuloudSearch",
            dependencies: ["QuloudCore", "QuloudCrypto", "QuloudOwner", "QuloudRuntime", "QuloudServices"],
            path: "Sources/Extensions/Search"),
        .target(
            name: "QuloudSharing",
            dependencies: [
                "QuloudCore", "QuloudCrypto", "QuloudHolder", "QuloudMembership", "QuloudOwner", "QuloudRuntime",
                "QuloudServices", "QuloudSystem",
            ], path: "Sources/Extensions/Sharing"),
        .target(
            name: "QuloudObjects", dependencies: ["QuloudCore", "QuloudOwner", "QuloudRuntime", "QuloudServices"],
            path: "Sources/Extensions/Objects"),
        .target(
            name: "QuloudJobs",
            dependencies: [
                "QuloudCore", "QuloudCrypto", "QuloudEventLogs", "QuloudHolder", "QuloudMembership", "QuloudOwner",
                "QuloudRuntime", "QuloudSearch", "QuloudServices", "QuloudSharing", "QuloudSystem",
            ], path: "Sources/Extensions/Jobs"),
        .target(
            name: "QuloudWorker",
            dependencies: [
                "QuloudCore", "QuloudCrypto", "QuloudFiles", "QuloudHTTP", "QuloudJobs", "QuloudSearch", "QuloudSystem",
            ], path: "Sources/Extensions/Worker", resources: [.embedInCode("Assets/document_text.py")]),
        .target(
            name: "QuloudRooms",
            dependencies: [
                "QuloudCore", "QuloudCrypto", "QuloudEventLogs", "QuloudHolder", "QuloudMembership", "QuloudOwner",
                "QuloudRuntime", "QuloudServices", "QuloudSharing", "QuloudSystem",
            ], path: "Sources/Extensions/Rooms"),
        .target(
            name: "QuloudBFV", dependencies: ["QuloudCore", "QuloudCrypto", "QuloudRooms", "QuloudSystem"],
            path: "Sources/Extensions/BFV",
            resources: [.embedInCode("Assets/quloud_bfv.py"), .embedInCode("Assets/requirements.txt")]),
        .target(
            name: "QuloudStores",
            dependencies: [
                "QuloudCore", "QuloudCrypto", "QuloudEventLogs", "QuloudFiles", "QuloudSQLite", "QuloudSearch",
                "QuloudSharing", "QuloudSystem",
            ], path: "Sources/Extensions/Stores"),

        // Adapters: one technology each. They may import Core, but never one another.
        .target(
            name: "QuloudNATS", dependencies: ["QuloudCore", "QuloudCrypto", "QuloudRuntime", "QuloudSystem", "CNATS"],
            path: "Sources/Adapters/NATS"),
        .target(
            name: "QuloudSQLite", dependencies: ["QuloudCore", "QuloudCrypto", "QuloudSystem", "CSQLite"],
            path: "Sources/Adapters/SQLite"),
        .target(
            name: "QuloudFiles", dependencies: ["QuloudCore", "QuloudCrypto", "QuloudRuntime", "QuloudSystem"],
            path: "Sources/Adapters/Files"),
        .target(
            name: "QuloudTLS", dependencies: ["QuloudCore", "QuloudCrypto", "QuloudSystem", "CSSL"],
            path: "Sources/Adapters/TLS"),
        .target(
            name: "QuloudNetwork", dependencies: ["QuloudCore", "QuloudSystem", "CMiniUPnP"],
            path: "Sources/Adapters/Network"),
        .target(name: "QuloudHTTP", dependencies: ["QuloudSystem", "CCurl"], path: "Sources/Adapters/HTTP"),
        .target(
            name: "QuloudS3", dependencies: ["QuloudCore", "QuloudCrypto", "QuloudSystem", "CCurl", "CExpat"],
            path: "Sources/Adapters/S3"),
        .target(
            name: "QuloudDiscovery", dependencies: ["QuloudRuntime", "CAvahi"], path: "Sources/Adapters/Discovery"),
        .target(name: "QuloudMount", dependencies: ["QuloudSystem", "CFuse"], path: "Sources/Adapters/Mount"),
        .target(
            name: "QuloudMigration", dependencies: ["QuloudCore", "QuloudSystem"], path: "Sources/Adapters/Migration"),

        // App: what people and programs use. Daemon is the only composition root.
        .target(
            name: "QuloudPresentation",
            dependencies: [
                "QuloudCore", "QuloudDatabases", "QuloudEventLogs", "QuloudHolder", "QuloudJobs", "QuloudMembership",
                "QuloudOwner", "QuloudRooms", "QuloudRuntime", "QuloudSearch", "QuloudServices", "QuloudSharing",
                "QuloudSystem", "CQREncode",
            ], path: "Sources/App/Presentation"),
        .target(
            name: "QuloudArchive",
            dependencies: ["QuloudCore", "QuloudOwner", "QuloudServices", "QuloudSystem", "CArchive"],
            path: "Sources/App/Archive"),
        .target(
            name: "QuloudBrowsing",
            dependencies: [
                "QuloudCore", "QuloudMount", "QuloudOwner", "QuloudPresentation", "QuloudServices", "QuloudSystem",
            ], path: "Sources/App/Browsing"),
        .target(
            name: "QuloudPage",
            dependencies: [
                "QuloudArchive", "QuloudCore", "QuloudCrypto", "QuloudDatabases", "QuloudEventLogs", "QuloudJobs",
                "QuloudMembership", "QuloudObjects", "QuloudPresentation", "QuloudRooms", "QuloudRuntime",
                "QuloudServices", "QuloudSharing", "QuloudSystem", "CMicroHTTPD", "CPageAssets",
            ], path: "Sources/App/Page", exclude: ["Assets"]),
        .target(name: "CPageAssets", path: "Sources/App/PageAssets", cSettings: [.unsafeFlags(["-std=gnu23"])]),
        .target(
            name: "QuloudConfiguration",
            dependencies: [
                "QuloudCore", "QuloudCrypto", "QuloudEventLogs", "QuloudFiles", "QuloudOwner", "QuloudRuntime",
                "QuloudS3", "QuloudServices", "QuloudSystem", "CTOML",
            ], path: "Sources/App/Configuration"),
        .target(
            name: "QuloudControl", dependencies: ["QuloudCore", "QuloudRuntime", "QuloudServices", "QuloudSystem"],
            path: "Sources/App/Control"),
        .target(
            name: "QuloudNotifications",
            dependencies: [
                "QuloudConfiguration", "QuloudCore", "QuloudCrypto", "QuloudFiles", "QuloudHTTP", "QuloudPresentation",
                "QuloudRuntime", "QuloudServices", "QuloudSystem",
            ], path: "Sources/App/Notifications"),
        .target(
            name: "QuloudReachability",
            dependencies: [
                "QuloudConfiguration", "QuloudCore", "QuloudCrypto", "QuloudDiscovery", "QuloudMembership",
                "QuloudNetwork", "QuloudRuntime", "QuloudServices", "QuloudSystem",
            ], path: "Sources/App/Reachability"),
        .target(
            name: "QuloudDaemon",
            dependencies: [
                "QuloudBFV", "QuloudConfiguration", "QuloudControl", "QuloudCore", "QuloudCrypto", "QuloudDatabases",
                "QuloudDelegation", "QuloudDiscovery", "QuloudEventLogs", "QuloudFiles", "QuloudHolder", "QuloudJobs",
                "QuloudLinks", "QuloudMembership", "QuloudMigration", "QuloudNATS", "QuloudNetwork",
                "QuloudNotifications", "QuloudObjects", "QuloudOwner", "QuloudPage", "QuloudPresentation",
                "QuloudReachability", "QuloudRooms", "QuloudRuntime", "QuloudS3", "QuloudSQLite", "QuloudSearch",
                "QuloudServices", "QuloudSharing", "QuloudStores", "QuloudSystem", "QuloudTLS", "QuloudWorker", "CTOML",
            ], path: "Sources/App/Daemon"),
        .executableTarget(
            name: "quloud",
            dependencies: [
                "QuloudArchive", "QuloudBrowsing", "QuloudConfiguration", "QuloudCore", "QuloudDaemon",
                "QuloudDatabases", "QuloudDelegation", "QuloudEventLogs", "QuloudJobs", "QuloudMembership",
                "QuloudMount", "QuloudOwner", "QuloudPresentation", "QuloudRooms", "QuloudRuntime", "QuloudSearch",
                "QuloudServices", "QuloudSharing", "QuloudSystem", "CBuild",
            ], path: "Sources/App/CLI"),

        // Test support and tools, which are not shipped.
        .target(name: "CFaultDisk", path: "Tests/Support/CFaultDisk"),
        .target(name: "CSeeded", path: "Tests/Support/CSeeded", cSettings: [.unsafeFlags(["-O2"])]),
        .systemLibrary(name: "CJobHooks", path: "Tests/Support/CJobHooks"),
        .target(
            name: "QuloudTestKit",
            dependencies: [
                "QuloudCore", "QuloudCrypto", "QuloudEventLogs", "QuloudRuntime", "QuloudSharing", "QuloudSystem",
                "CFaultDisk", "CJobHooks", "CSeeded",
            ], path: "Tests/Support/TestKit"),
        .target(
            name: "QuloudFixtures", dependencies: ["QuloudCore", "QuloudCrypto", "QuloudTestKit"],
            path: "Tests/Support/Fixtures"),
        .target(name: "QuloudTestTraits", dependencies: ["QuloudTestKit"], path: "Tests/Support/Traits"),
        .target(
            name: "QuloudSimulation",
            dependencies: [
                "QuloudCore", "QuloudCrypto", "QuloudDaemon", "QuloudDelegation", "QuloudEventLogs", "QuloudFiles",
                "QuloudHolder", "QuloudLinks", "QuloudMembership", "QuloudOwner", "QuloudPresentation", "QuloudRuntime",
                "QuloudSQLite", "QuloudServices", "QuloudSharing", "QuloudSystem", "QuloudTestKit", "CJobHooks",
                "CSQLite", "CSodium",
            ], path: "Tests/Support/Simulation"),
        .target(
            name: "QuloudForeignBytes",
            dependencies: [
                "QuloudConfiguration", "QuloudControl", "QuloudCore", "QuloudCrypto", "QuloudDaemon", "QuloudDiscovery",
                "QuloudEventLogs", "QuloudJobs", "QuloudLinks", "QuloudNATS", "QuloudOwner", "QuloudRooms", "QuloudS3",
                "QuloudSearch", "QuloudServices", "QuloudSharing", "QuloudSystem", "QuloudTLS", "QuloudZstd",
            ], path: "Tests/Support/ForeignBytes"),
        .executableTarget(
            name: "quloud-bench",
            dependencies: [
                "QuloudBFV", "QuloudCore", "QuloudCrypto", "QuloudErasure", "QuloudFiles", "QuloudOwner", "QuloudRooms",
                "QuloudRuntime", "QuloudSQLite", "QuloudSharing", "QuloudSystem",
            ], path: "Tests/Programs/bench"),
        .executableTarget(
            name: "quloud-simulate", dependencies: ["QuloudSimulation", "QuloudSystem", "QuloudTestKit"],
            path: "Tests/Programs/simulate"),

        // Tests.
        .testTarget(
            name: "QuloudCryptoTests", dependencies: ["QuloudCrypto", "QuloudErasure", "QuloudZstd", "CSodium"]),
        .testTarget(
            name: "QuloudCoreTests",
            dependencies: [
                "QuloudCore", "QuloudCrypto", "QuloudEventLogs", "QuloudFixtures", "QuloudHolder", "QuloudOwner",
                "QuloudRuntime", "QuloudSharing", "QuloudSystem", "QuloudTestKit", "QuloudZstd",
            ], exclude: ["Vectors"]),
        .testTarget(
            name: "QuloudOwnerTests",
            dependencies: [
                "QuloudCore", "QuloudCrypto", "QuloudDatabases", "QuloudEventLogs", "QuloudFixtures", "QuloudHolder",
                "QuloudOwner", "QuloudRuntime", "QuloudSharing", "QuloudSystem", "QuloudTestKit", "QuloudZstd",
            ]),
        .testTarget(
            name: "QuloudHolderTests",
            dependencies: [
                "QuloudCore", "QuloudCrypto", "QuloudFixtures", "QuloudHolder", "QuloudOwner", "QuloudRuntime",
                "QuloudTestKit",
            ]),
        .testTarget(
            name: "QuloudSQLiteTests",
            dependencies: [
                "QuloudCore", "QuloudCrypto", "QuloudSQLite", "QuloudSearch", "QuloudStores", "QuloudTestKit",
                "CSQLite",
            ]),
        .testTarget(
            name: "QuloudFilesTests",
            dependencies: [
                "QuloudCore", "QuloudCrypto", "QuloudFiles", "QuloudOwner", "QuloudSharing", "QuloudStores",
                "QuloudSystem", "QuloudTestKit", "CSystem",
            ]),
        .testTarget(
            name: "QuloudNATSTests",
            dependencies: [
                "QuloudCore", "QuloudCrypto", "QuloudNATS", "QuloudOwner", "QuloudSystem", "QuloudTLS", "QuloudTestKit",
            ]),
        .testTarget(
            name: "QuloudS3Tests",
            dependencies: ["QuloudCore", "QuloudCrypto", "QuloudS3", "QuloudSystem", "QuloudTestKit"]),
        .testTarget(
            name: "QuloudTLSTests",
            dependencies: ["QuloudCore", "QuloudCrypto", "QuloudSystem", "QuloudTLS", "QuloudTestKit"]),
        .testTarget(
            name: "QuloudLinksTests",
            dependencies: [
                "QuloudCore", "QuloudCrypto", "QuloudHolder", "QuloudLinks", "QuloudOwner", "QuloudTestKit",
            ]),
        .testTarget(
            name: "QuloudDiscoveryTests", dependencies: ["QuloudDiscovery", "QuloudSystem", "QuloudTestKit", "CAvahi"]),
        .testTarget(
            name: "QuloudServicesTests",
            dependencies: [
                "QuloudCore", "QuloudCrypto", "QuloudDatabases", "QuloudDelegation", "QuloudEventLogs", "QuloudHolder",
                "QuloudMembership", "QuloudObjects", "QuloudOwner", "QuloudPresentation", "QuloudRuntime",
                "QuloudSearch", "QuloudServices", "QuloudSharing", "QuloudSystem", "QuloudTestKit",
            ]),
        .testTarget(
            name: "QuloudPresentationTests",
            dependencies: [
                "QuloudCore", "QuloudHolder", "QuloudOwner", "QuloudPresentation", "QuloudServices", "QuloudTestKit",
            ]),
        .testTarget(
            name: "QuloudPageTests",
            dependencies: [
                "QuloudArchive", "QuloudCore", "QuloudCrypto", "QuloudDatabases", "QuloudEventLogs", "QuloudOwner",
                "QuloudPage", "QuloudPresentation", "QuloudServices", "QuloudTestKit",
            ]),
        .testTarget(
            name: "QuloudDaemonTests",
            dependencies: [
                "QuloudConfiguration", "QuloudControl", "QuloudCore", "QuloudCrypto", "QuloudDaemon", "QuloudDiscovery",
                "QuloudFiles", "QuloudHTTP", "QuloudHolder", "QuloudMembership", "QuloudNATS", "QuloudNetwork",
                "QuloudNotifications", "QuloudOwner", "QuloudPage", "QuloudReachability", "QuloudRuntime",
                "QuloudSQLite", "QuloudServices", "QuloudSystem", "QuloudTestKit",
            ]),
        .testTarget(name: "QuloudForeignBytesTests", dependencies: ["QuloudForeignBytes", "QuloudTestKit"]),
        .testTarget(
            name: "QuloudCommandTests",
            dependencies: [
                "QuloudBFV", "QuloudBrowsing", "QuloudConfiguration", "QuloudCore", "QuloudCrypto", "QuloudDaemon",
                "QuloudDatabases", "QuloudEventLogs", "QuloudJobs", "QuloudMembership", "QuloudPresentation",
                "QuloudRooms", "QuloudRuntime", "QuloudSearch", "QuloudServices", "QuloudSharing", "QuloudSystem",
                "QuloudTestKit", "quloud",
            ]),
        .testTarget(
            name: "QuloudJobsTests",
            dependencies: [
                "QuloudCore", "QuloudCrypto", "QuloudFiles", "QuloudHolder", "QuloudJobs", "QuloudOwner",
                "QuloudSearch", "QuloudSharing", "QuloudStores", "QuloudSystem", "QuloudTestKit", "QuloudWorker",
                "CCrypto",
            ]),
        .testTarget(
            name: "QuloudRoomsTests",
            dependencies: [
                "QuloudBFV", "QuloudCore", "QuloudCrypto", "QuloudForeignBytes", "QuloudRooms", "QuloudRuntime",
                "QuloudSharing", "QuloudSystem", "QuloudTestKit",
            ], exclude: ["Vectors", "check_vectors.py"]),
        .testTarget(name: "QuloudSystemTests", dependencies: ["QuloudSystem"]),
        .testTarget(name: "CompilerTests"),
        .testTarget(name: "ModelTests", dependencies: ["QuloudSystem", "QuloudTestKit"]),
        .testTarget(
            name: "CrashPointTests",
            dependencies: [
                "QuloudCore", "QuloudCrypto", "QuloudDaemon", "QuloudEventLogs", "QuloudFiles", "QuloudHolder",
                "QuloudSQLite", "QuloudStores", "QuloudSystem", "QuloudTestKit",
            ]),
        .testTarget(
            name: "EndToEndTests",
            dependencies: [
                "QuloudConfiguration", "QuloudCore", "QuloudCrypto", "QuloudDaemon", "QuloudDatabases",
                "QuloudEventLogs", "QuloudNATS", "QuloudPresentation", "QuloudRuntime", "QuloudSQLite",
                "QuloudServices", "QuloudSharing", "QuloudSystem", "QuloudTestKit", "quloud",
            ]),
        .testTarget(
            name: "SimulationTests",
            dependencies: ["QuloudCore", "QuloudSimulation", "QuloudSystem", "QuloudTestKit", "quloud-simulate"]),
    ],
    swiftLanguageModes: [.v6],
    cxxLanguageStandard: .cxx17
)

// scripts/fuzz builds this, and everything below it, for libFuzzer; nobody else does.
if Context.environment["QULOUD_FUZZ"] != nil {
    package.targets.append(
        .executableTarget(name: "quloud-fuzz", dependencies: ["QuloudForeignBytes"], path: "Tests/Programs/fuzz"))
}

// Every test may use the test kit and the traits.
for target in package.targets where target.type == .test {
    target.dependencies.append("QuloudTestTraits")
}

// The shipped build has only the tests that are too slow, or prove nothing, without the optimizer.
if Context.environment["QULOUD_TEST_TARGETS"] == "shipped" {
    let kept: Set = ["SimulationTests", "CrashPointTests", "CompilerTests"]
    package.targets.removeAll { $0.type == .test && !kept.contains($0.name) || $0.name == "QuloudForeignBytes" }
    // These tests run the simulator and do not import it. Linked into the bundle, a program's optimized async entry
    // point can take the place of the bundle's own, because both get the same symbol.
    package.targets.first { $0.name == "SimulationTests" }?.dependencies.removeAll {
        if case .byNameItem("quloud-simulate", _) = $0 { true } else { false }
    }
    // Only unit tests run the conformance suites, and they are slow to optimize.
    package.targets.first { $0.name == "QuloudTestKit" }?.exclude = ["Conformance"]
}

// For another processor or compiler: the vectors and the compiler tests, with no more than they need.
if Context.environment["QULOUD_TEST_TARGETS"] == "vectors" {
    var kept: Set = ["QuloudCryptoTests", "QuloudCoreTests", "CompilerTests"]
    for _ in package.targets {
        for target in package.targets where kept.contains(target.name) {
            for case .byNameItem(let name, _) in target.dependencies { kept.insert(name) }
        }
    }
    package.targets.removeAll { !kept.contains($0.name) }
    package.products = []
}

/// The optimizer takes two thirds of a build, so only the data path gets it: docs/contributing/toolchain.md.
func optimization(of target: Target) -> [String] {
    let offTheDataPath = [
        "quloud", "QuloudDaemon", "QuloudPage", "QuloudPresentation", "QuloudSharing", "QuloudJobs", "QuloudWorker",
        "QuloudBFV", "QuloudNetwork", "QuloudDiscovery", "QuloudHTTP", "QuloudConfiguration",
        "QuloudControl", "QuloudNotifications", "QuloudReachability", "QuloudMembership", "QuloudDelegation",
    ]
    // They mostly wait for other code, and size is quicker to optimize for.
    let orchestrating = ["QuloudOwner", "QuloudServices", "QuloudRooms"]
    if target.name == "CompilerTests" { return ["-O"] }
    if Context.environment["QULOUD_UNOPTIMIZED"] != nil { return ["-Onone", "-DDEBUG"] }
    if target.type == .test || offTheDataPath.contains(target.name) { return ["-Onone"] }
    guard orchestrating.contains(target.name) else { return ["-O"] }
    #if compiler(>=6.3)
        return ["-Osize"]
    #else
        // The LLVM of Swift 6.2 crashes when it splits some async functions that were optimized for size.
        return ["-O"]
    #endif
}

let writtenInC: Set = ["CTOML", "CBuild", "CSystem", "CKernels", "CFaultDisk", "CPageAssets", "CSeeded"]

for target in package.targets where [.regular, .executable, .test].contains(target.type) {
    guard !writtenInC.contains(target.name) else { continue }
    target.swiftSettings = [
        .enableUpcomingFeature("ExistentialAny"),
        .enableUpcomingFeature("MemberImportVisibility"),
        .treatAllWarnings(as: .error),
    ]
    // Across blocks, LLVM's dead-store elimination loses results of async functions: docs/contributing/toolchain.md.
    // scripts/lost-stores looks at what it would do.
    if Context.environment["QULOUD_LOST_STORES"] == nil {
        target.swiftSettings?.append(.unsafeFlags(["-Xllvm", "-dse-memoryssa-otherbb-cost=1000000"]))
    }
    // The simulator is not shipped, so its tests may look inside it in every configuration.
    if target.name == "QuloudSimulation" {
        target.swiftSettings?.append(.unsafeFlags(["-enable-testing"], .when(configuration: .release)))
    }
    target.swiftSettings?.append(.unsafeFlags(optimization(of: target), .when(configuration: .release)))
}

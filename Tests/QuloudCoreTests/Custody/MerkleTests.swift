import QuloudCrypto
import Testing

@testable import QuloudCore

/// The tree of the certificate-transparency tests that RFC 6962 and RFC 9162 are checked with everywhere.
@Suite struct MerkleTests {
    private static let contents = [
        "", "00", "10", "2021", "3031", "40414243", "5051525354555657", "606162636465666768696a6b6c6d6e6f",
    ]
    private static let roots = [
        "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
        "6e340b9cffb37a989ca544e6bb780a2c78901d3fb33738768511a30617afa01d",
        "fac54203e7cc696cf0dfcb42c92a1d9dbaf70ad9e621f4bd8d98662f00e3c125",
        "aeb6bcfe274b70a14fb067a5e5578264db0fa9b51af5e0ba159158f329e06e77",
        "d37ee418976dd95753c1c73862b9398fa2a2cf9b4ff0fdfe8b30cd95209614b7",
        "4e3bbb1f7b478dcfe71fb631631519a3bca12c9aefca1612bfce4c13a86264d4",
        "76e67dadbcdf1e10e1b74ddc608abd2f98dfb16fbce75277b5232a127f2087ef",
        "ddb89be403809e325750d3d263cd78929c2942b7942a34b77e122c9594a74c8c",
        "5dc9da79a70659a9ad559cb701ded9a2ab9d823aad2f4960cfe370eff4604328",
    ]

    private func published() throws -> MerkleTree {
        MerkleTree(try Self.contents.map { MerkleHash.leaf(try #require(Hex.decode($0))) })
    }

    private func numbered(_ count: Int) -> MerkleTree {
        MerkleTree((0..<count).map { MerkleHash.leaf(Array("entry \($0)".utf8)) })
    }

    @Test func rootsAreThePublishedOnes() throws {
        let tree = try published()
        for (size, root) in Self.roots.enumerated() {
            #expect(tree.root(at: UInt64(size))?.hex == root)
            #expect(
                MerkleTree(try Self.contents.prefix(size).map { MerkleHash.leaf(try #require(Hex.decode($0))) }).root
                    .hex == root)
        }
    }

    @Test(
        arguments: [
            (0, 1, [String]()),
            (
                0, 8,
                [
                    "96a296d224f285c67bee93c30f8a309157f0daa35dc5b87e410b78630a09cfc7",
                    "5f083f0a1a33ca076a95279832580db3e0ef4584bdff1f54c8a360f50de3031e",
                    "6b47aaf29ee3c2af9af889bc1fb9254dabd31177f16232dd6aab035ca39bf6e4",
                ]
            ),
            (
                5, 8,
                [
                    "bc1a0643b12e4d2d7c77918f44e0f4f79a838b6cf9ec5b5c283e1f4d88599e6b",
                    "ca854ea128ed050b41b35ffc1b87b8eb2bde461e9e3b5596ece6b9d5975a0ae0",
                    "d37ee418976dd95753c1c73862b9398fa2a2cf9b4ff0fdfe8b30cd95209614b7",
                ]
            ),
            (2, 3, ["fac54203e7cc696cf0dfcb42c92a1d9dbaf70ad9e621f4bd8d98662f00e3c125"]),
            (
                1, 5,
                [
                    "6e340b9cffb37a989ca544e6bb780a2c78901d3fb33738768511a30617afa01d",
                    "5f083f0a1a33ca076a95279832580db3e0ef4584bdff1f54c8a360f50de3031e",
                    "bc1a0643b12e4d2d7c77918f44e0f4f79a838b6cf9ec5b5c283e1f4d88599e6b",
                ]
            ),
        ] as [(UInt64, UInt64, [String])])
    func inclusionProofsAreThePublishedOnes(index: UInt64, size: UInt64, proof: [String]) throws {
        #expect(try published().inclusionProof(of: index, in: size)?.map(\.hex) == proof)
    }

    @Test(
        arguments: [
            (1, 1, [String]()),
            (
                1, 8,
                [
                    "96a296d224f285c67bee93c30f8a309157f0daa35dc5b87e410b78630a09cfc7",
                    "5f083f0a1a33ca076a95279832580db3e0ef4584bdff1f54c8a360f50de3031e",
                    "6b47aaf29ee3c2af9af889bc1fb9254dabd31177f16232dd6aab035ca39bf6e4",
                ]
            ),
            (
                6, 8,
                [
                    "0ebc5d3437fbe2db158b9f126a1d118e308181031d0a949f8dededebc558ef6a",
                    "ca854ea128ed050b41b35ffc1b87b8eb2bde461e9e3b5596ece6b9d5975a0ae0",
                    "d37ee418976dd95753c1c73862b9398fa2a2cf9b4ff0fdfe8b30cd95209614b7",
                ]
            ),
            (
                2, 5,
                [
                    "5f083f0a1a33ca076a95279832580db3e0ef4584bdff1f54c8a360f50de3031e",
                    "bc1a0643b12e4d2d7c77918f44e0f4f79a838b6cf9ec5b5c283e1f4d88599e6b",
                ]
            ),
            (
                6, 7,
                [
                    "0ebc5d3437fbe2db158b9f126a1d118e308181031d0a949f8dededebc558ef6a",
                    "b08693ec2e721597130641e8211e7eedccb4c26413963eee6c1e2ed16ffb1a5f",
                    "d37ee418976dd95753c1c73862b9398fa2a2cf9b4ff0fdfe8b30cd95209614b7",
                ]
            ),
        ] as [(UInt64, UInt64, [String])])
    func consistencyProofsAreThePublishedOnes(old: UInt64, new: UInt64, proof: [String]) throws {
        #expect(try published().consistencyProof(from: old, to: new)?.map(\.hex) == proof)
    }

    @Test func everyLeafOfEveryTreeIsProved() throws {
        let tree = numbered(40)
        for size in 1...tree.size {
            let root = try #require(tree.root(at: size))
            for index in 0..<size {
                let proof = try #require(tree.inclusionProof(of: index, in: size))
                let leaf = MerkleHash.leaf(Array("entry \(index)".utf8))
                func holds(_ leaf: Bytes32, _ index: UInt64, _ size: UInt64, _ proof: [Bytes32]) -> Bool {
                    MerkleProof.includes(leaf, at: index, size: size, root: root, proof: proof)
                }
                #expect(holds(leaf, index, size, proof))
                #expect(!holds(MerkleHash.empty, index, size, proof))
                #expect(!holds(leaf, index ^ 1, size, proof) || size == 1)
                #expect(!holds(leaf, size, size, proof))
                #expect(!holds(leaf, index, size, proof + [root]))
                #expect(proof.isEmpty || !holds(leaf, index, size, proof.dropLast()))
            }
        }
    }

    @Test func everyTreeExtendsTheSmallerOnesAndNoOther() throws {
        let tree = numbered(40)
        var other = numbered(3)
        for _ in 3..<40 { other.append(MerkleHash.empty) }
        for new in 0...tree.size {
            let root = try #require(tree.root(at: new))
            for old in 0...new {
                let oldRoot = try #require(tree.root(at: old))
                let proof = try #require(tree.consistencyProof(from: old, to: new))
                func holds(_ oldSize: UInt64, _ oldRoot: Bytes32, _ proof: [Bytes32]) -> Bool {
                    MerkleProof.extends(size: new, root: root, from: oldSize, root: oldRoot, proof: proof)
                }
                #expect(holds(old, oldRoot, proof), "\(old) to \(new)")
                #expect(!holds(old, oldRoot, proof + [root]))
                #expect(proof.isEmpty || !holds(old, oldRoot, proof.dropLast()))
                #expect(!holds(new + 1, oldRoot, proof))
                if old > 3 { #expect(!holds(old, try #require(other.root(at: old)), proof)) }
            }
        }
    }

    @Test func aFrontierGoesOnWhereItWasLeft() throws {
        var frontier = MerkleFrontier()
        for count in 0..<70 {
            #expect(frontier.root == numbered(count).root)
            frontier = try #require(MerkleFrontier(size: frontier.size, peaks: frontier.peaks))
            frontier.append(MerkleHash.leaf(Array("entry \(count)".utf8)))
        }
        #expect(MerkleFrontier(size: 3, peaks: [MerkleHash.empty]) == nil)
    }

    /// Sizes come from others.
    @Test func absurdSizesAreRefusedAtOnce() {
        let hash = MerkleHash.empty
        let many = [Bytes32](repeating: hash, count: 64)
        for size in [.max, .max - 1, 1 << 63] as [UInt64] {
            #expect(!MerkleProof.includes(hash, at: size - 1, size: size, root: hash, proof: many))
            #expect(!MerkleProof.extends(size: size, root: hash, from: size - 1, root: hash, proof: many))
            #expect(!MerkleProof.extends(size: size, root: hash, from: 1, root: hash, proof: many))
            #expect(MerklePlan.inclusion(of: 0, in: size).map { $0.nodes.count < 4096 } == true)
            #expect(MerklePlan.consistency(from: 5, to: size).map { $0.nodes.count < 4096 } == true)
        }
    }
}

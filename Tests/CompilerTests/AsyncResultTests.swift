import Testing

/// Shapes of async code whose results a release build loses when LLVM's dead-store elimination runs. Right
/// here by the flag at the end of Package.swift; `scripts/lost-stores` tells whether the compiler still needs it.
struct AsyncResultTests {
    @Test func aTupleComesWholeOutOfATask() async {
        #expect(await TaskResult.results() == TaskResult.expected)
    }

    @Test func aFieldKeepsItsValueWhereABranchDoesNotChangeIt() async {
        #expect(await ConditionalField.results() == ConditionalField.expected)
    }

    @Test func aLargeStructureComesWholeOutOfAChildTask() async {
        #expect(await ManyFields.results() == ManyFields.expected)
    }
}

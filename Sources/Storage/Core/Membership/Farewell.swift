/// A member's word to whoever runs the broker that it goes: nothing but its kind.
package enum Farewell {
    package static let encoded = WireWriter(.farewell, capacity: 4).bytes
}

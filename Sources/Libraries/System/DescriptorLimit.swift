import Glibc

/// How many files and sockets this process may have open.
package enum DescriptorLimit {
    package static var current: Int { Int(getdtablesize()) }

    /// As far as the hard limit allows. Shells set a soft limit of 1,024.
    package static func raise(to count: Int) {
        let resource = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
        var limit = rlimit()
        guard getrlimit(resource, &limit) == 0 else { return }
        let wanted = min(rlim_t(count), limit.rlim_max)
        guard wanted > limit.rlim_cur else { return }
        limit.rlim_cur = wanted
        setrlimit(resource, &limit)
    }
}

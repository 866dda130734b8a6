using Checkpoint.Tests.Tidy;
using static Checkpoint.Tests.NeedsFactAttribute;

namespace Checkpoint.Tests;

/// <summary>
/// What a test needs of the machine. A need is a constant of <see cref="NeedsFactAttribute"/>, an absolute path, or the name of a program
/// on the PATH.
/// </summary>
internal static class Needs
{
    /// <summary>A program that is not listed has a Debian package of its own name. Null means that Debian cannot provide it.</summary>
    private static readonly Dictionary<string, string?> Packages = new()
    {
        [Root] = null,
        [Checkout] = null,
        [History] = null,
        ["dotnet"] = null,
        ["npm"] = null,
        ["helm or micromamba"] = null,
        ["kubectl or micromamba"] = null,
        [PostgreSql] = "postgresql",
        [Jemalloc] = "libjemalloc2",
        [Hiredis] = "libhiredis-dev",
        ["/usr/include/stdio.h"] = "libc6-dev",
        ["/usr/lib/python3/dist-packages/celery"] = "python3-celery",
        ["/usr/lib/python3/dist-packages/django_redis"] = "python3-django-redis",
        ["/usr/lib/python3/dist-packages/redis"] = "python3-redis",
        ["/usr/share/kamailio/db_redis"] = "kamailio-redis-modules",
        ["/usr/share/php/Illuminate/Queue"] = "php-illuminate-queue",
        ["/usr/share/php/Illuminate/Redis"] = "php-illuminate-redis",
        ["/usr/share/php/Symfony/Component/Messenger/Bridge/Redis"] = "php-symfony-redis-messenger",
        ["cc"] = "gcc",
        ["chroot"] = "coreutils",
        ["dpkg-buildflags"] = "dpkg-dev",
        ["etcd"] = "etcd-server",
        ["ip"] = "iproute2",
        ["nft"] = "nftables",
        ["php"] = "php-cli",
        ["promtool"] = "prometheus",
        ["redis-cli"] = "redis-server",
        ["rtpengine"] = "rtpengine-daemon",
        ["setpriv"] = "util-linux",
        ["sidekiq"] = "ruby-sidekiq",
        ["systemd-analyze"] = "systemd",
        ["tc"] = "iproute2",
        ["wirefilter"] = "vde-wirefilter",
    };

    public static string? PackageOf(string need) => Packages.GetValueOrDefault(need, need);

    /// <summary>
    /// Why a test is skipped; null if all needs are met. Under test.sh, a reason that names a Debian package fails the run. So none is
    /// named if installing it would not be enough.
    /// </summary>
    public static string? Unmet(params string[] needs)
    {
        var missing = needs.Where(need => !need.Split(" or ").Any(IsMet)).ToList();
        if (missing.FindAll(need => PackageOf(need) is null) is [_, ..] unpackaged)
            return $"needs {string.Join(" and ", unpackaged)}";
        return missing.Count == 0 ? null : $"needs the Debian package {string.Join(" and ", missing.Select(PackageOf).Distinct())}";
    }

    /// <summary>Skips the running test unless all needs are met. Unlike an attribute, it serves theories, fixtures and helpers.</summary>
    public static void Require(params string[] needs)
    {
        if (Unmet(needs) is { } reason)
            throw new UnmetNeedException(reason);
    }

    private static bool IsMet(string need) => need switch
    {
        Root => Environment.IsPrivilegedProcess,
        Checkout => Path.Exists(Repository.PathOf(".git")),
        History => IsMet(Checkout) && !File.Exists(Repository.PathOf(".git/shallow")),
        _ => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':').Any(directory => Path.Exists(Path.Combine(directory, need))),
    };
}

/// <summary><see cref="SkippingBus"/> reports a test that ends with it as skipped.</summary>
internal sealed class UnmetNeedException(string reason) : Exception(reason);

using System.CommandLine;

namespace Checkpoint.Cli.Output;

/// <summary>Lines that may be typed as they stand, for <c>--help</c> and the man page.</summary>
public static class Examples
{
    private static readonly Dictionary<string, string[]> All = new()
    {
        ["serve"] = ["checkpoint serve", "checkpoint serve --hosts 3 --data ./cluster"],
        ["host"] = ["checkpoint host --config node.conf", "checkpoint host --config node.conf --set checkpoint.node-name=b"],
        ["relay"] = ["checkpoint relay ckpt-a.example,ckpt-b.example --certificate tls/blade-7.pem"],
        ["mirror run"] = ["checkpoint mirror run ckpt-a.example,ckpt-b.example --data copy --certificate tls/far-a.pem"],
        ["mirror status"] = ["checkpoint mirror status", "checkpoint mirror status --data copy"],
        ["mirror promote"] =
            ["checkpoint mirror promote", "checkpoint mirror promote --force --yes", "checkpoint mirror promote 'north-*'"],
        ["mirror forget"] = ["checkpoint mirror forget far-a"],
        ["demo"] = ["checkpoint demo", "checkpoint demo book.txt --kills 3", "checkpoint demo --mirror"],
        ["status"] = ["checkpoint status", "checkpoint status --expect 3", "checkpoint status --host ckpt-a.example --certificate tls/admin.pem"],
        ["top"] = ["checkpoint top", "checkpoint top --json --interval 10s"],
        ["list"] = ["checkpoint list"],
        ["show"] = ["checkpoint show calls --sections"],
        ["get"] = ["checkpoint get calls call-7"],
        ["dump"] = ["checkpoint dump calls"],
        ["put"] = ["checkpoint put calls call-7 talking", "checkpoint put calls picture --file picture.png --expires 1h"],
        ["delete"] = ["checkpoint delete calls call-7"],
        ["verify"] = ["checkpoint verify", "checkpoint verify calls"],
        ["unlink"] = ["checkpoint unlink calls"],
        ["retention"] = ["checkpoint retention calls 7d"],
        ["raise"] = ["checkpoint raise calls --max-sections 1000000"],
        ["export"] = ["checkpoint export calls.ckpt 'calls*'"],
        ["import"] = ["checkpoint import calls.ckpt"],
        ["migrate"] =
        [
            "checkpoint migrate redis://old.example:6379/0 --check",
            "checkpoint migrate redis://old.example:6379/0 sessions",
            "checkpoint migrate valkey://new.example:6379/0 sessions --to-redis",
        ],
        ["watch"] = ["checkpoint watch calls"],
        ["drain"] = ["checkpoint drain ckpt-c"],
        ["force"] = ["checkpoint force ckpt-a ckpt-b --yes"],
        ["upgrade"] = ["checkpoint upgrade"],
        ["fault"] = ["checkpoint fault stall 500", "checkpoint fault none"],
        ["run"] = ["checkpoint run --active gateway -- /usr/local/bin/start.sh", "checkpoint run --active nightly --try -- /usr/local/bin/report --all"],
        ["cluster init"] = ["checkpoint cluster init cluster ckpt-a.example ckpt-b.example ckpt-c.example --redis-user shop"],
        ["cluster install"] = ["checkpoint cluster install ckpt-a.example.bundle"],
        ["cluster replace"] = ["checkpoint cluster replace cluster ckpt-c.example", "checkpoint cluster replace cluster ckpt-c.example ckpt-d.example"],
        ["cluster add"] = ["checkpoint cluster add cluster ckpt-d.example", "checkpoint cluster add cluster far-a.example --mirror"],
        ["cluster remove"] = ["checkpoint cluster remove cluster ckpt-d.example"],
        ["cluster renew"] = ["checkpoint cluster renew cluster"],
        ["config check"] = ["checkpoint config check /etc/checkpoint/node.conf"],
        ["doctor"] = ["runuser -u checkpoint -- checkpoint doctor", "checkpoint doctor --program /opt/counter/counter"],
        ["certs init"] = ["checkpoint certs init tls --host ckpt-a.example --host ckpt-b.example,10.0.0.12 --host admin"],
        ["users set"] =
        [
            "checkpoint users set redis-users shop write:sessions read:prices",
            "checkpoint users set redis-users blog write:blog --databases 16",
            "checkpoint users set redis-users shop --new-password",
            "checkpoint users set redis-users shop --new-password --keep-old-password",
        ],
        ["users limit"] = ["checkpoint users limit redis-users sessions 512MiB", "checkpoint users limit redis-users blog.1 1GiB --cache"],
        ["users remove"] = ["checkpoint users remove redis-users shop"],
        ["users list"] = ["checkpoint users list redis-users"],
        ["completion"] = ["source <(checkpoint completion bash)"],
        ["manual"] = ["checkpoint manual | man -l -"],
        ["bench"] = ["checkpoint bench --quick"],
        ["conformance"] = ["checkpoint conformance --lib /usr/lib/libSaCkpt.so.1 --filter WRI"],
        ["faults"] = ["checkpoint faults --minutes 3"],
    };

    /// <returns>None for a command that only has others below it.</returns>
    public static IReadOnlyList<string> Of(Command command) => All.GetValueOrDefault(PathOf(command)) ?? [];

    private static string PathOf(Command command) =>
        command.Parents.OfType<Command>().FirstOrDefault() is { } parent and not RootCommand ? $"{PathOf(parent)} {command.Name}" : command.Name;
}

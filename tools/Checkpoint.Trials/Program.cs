using System.Globalization;
using System.Runtime.InteropServices;
using Checkpoint.Trials;
using Checkpoint.Trials.Backups;
using Checkpoint.Trials.Faults;
using Checkpoint.Trials.Handshakes;
using Checkpoint.Trials.Limits;
using Checkpoint.Trials.Millions;
using Checkpoint.Trials.Partitions;
using Checkpoint.Trials.Peers;
using Checkpoint.Trials.Redis;
using Checkpoint.Trials.Relays;
using Checkpoint.Trials.Restarts;
using Checkpoint.Trials.Stores;
using Checkpoint.Trials.Takeovers;
using Checkpoint.Trials.Upgrades;

const string Usage = """
    Checkpoint.Trials faults --minutes N --each N [--kinds TEXT] --nodes N --caller FILE --journal DIR [--certificates DIR [--etcd 1]] COMMON
    Checkpoint.Trials stores --each N [--kinds TEXT] --nodes N --programs DIR COMMON
    Checkpoint.Trials restore --sections N --minutes N --programs DIR COMMON
    Checkpoint.Trials unlink --mebibytes N --hosts N COMMON
    Checkpoint.Trials backup --checkpoints N --warm N --synchronous PERCENT --rounds N --tool FILE --programs DIR COMMON
    Checkpoint.Trials container --mebibytes N --bytes N --tool FILE COMMON
    Checkpoint.Trials relays --relays N --minutes N --gap MS --programs DIR COMMON
    Checkpoint.Trials relay-figures --relays N --rounds N --seconds N --programs DIR COMMON
    Checkpoint.Trials redis --faults N COMMON
    Checkpoint.Trials restarts --rounds N --busy LOOPS --programs DIR COMMON
    Checkpoint.Trials upgrade --gap MS --previous DIR --tool FILE --programs DIR [--certificates DIR] COMMON
    Checkpoint.Trials catch-up --rounds N --mebibytes N --megabits N --tool FILE --postgresql DIR COMMON
    Checkpoint.Trials handshakes --rounds N --points N --programs DIR --certificates DIR --postgresql DIR COMMON
    Checkpoint.Trials takeovers --kills N --hosts N --stops 0|1 [--postgresql DIR] COMMON
    Checkpoint.Trials limits --kills N [--only LIMIT,...] COMMON
    Checkpoint.Trials millions --sections N --minutes N --programs DIR [--only STAGE,...] COMMON
    Checkpoint.Trials partitions --hosts N --rounds N --postgresql DIR COMMON
    Checkpoint.Trials machines --kills N --away N --certificates DIR COMMON
    Checkpoint.Trials journals --warm N --rounds N --certificates DIR COMMON
    Checkpoint.Trials peers --rounds N --row NAME --json 0|1 --programs DIR COMMON
    Checkpoint.Trials witness TOOL SOCKET...   the writers of three-machines.sh
    Checkpoint.Trials mortal SOCKET       the program that dies in the faults trial
    Checkpoint.Trials embedded KEY=VALUE...   the application with a host in the millions trial
    COMMON: --seed N --directory DIR --host-program FILE --config FILE
    """;

using var stop = new CancellationTokenSource();
using var interrupted = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
using var terminated = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);

try
{
    if (args is ["mortal", var socket])
    {
        await ProgramFaults.RunAsync(socket, stop.Token);
        return 0;
    }

    if (args is ["witness", var tool, .. var sockets])
    {
        await new Checkpoint.Trials.Procedures.Witness(tool, sockets).RunAsync(Console.In, Console.Out, stop.Token);
        return 0;
    }

    if (args is ["embedded", .. var settings])
    {
        await EmbeddedHost.RunAsync(settings, stop.Token);
        return 0;
    }

    var given = Given(args);
    var site = new TrialSite(One("--directory"), [One("--host-program")], One("--config"));
    var only = given.GetValueOrDefault("--only", "").Split(',', StringSplitOptions.RemoveEmptyEntries);
    switch (args.FirstOrDefault())
    {
        case "faults":
            var nodes = Number("--nodes") is 2 or 3 or 5 ? Number("--nodes") : throw new FormatException("--nodes has to be 2, 3 or 5");
            var faults = FaultOptions.Local(TimeSpan.FromMinutes(Number("--minutes")), Number("--seed"), nodes, One("--caller"), One("--journal"), site) with
            {
                Each = Number("--each"), Kinds = given.GetValueOrDefault("--kinds", "").Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries),
            };
            var checkedCalls = await new FaultTrial(given.ContainsKey("--certificates") ? faults.OnNetwork(One("--certificates"), given.ContainsKey("--etcd")) : faults, Console.Out).RunAsync(stop.Token);
            Console.WriteLine(checkedCalls);
            return checkedCalls.IsClean ? 0 : 1;
        case "stores":
            var stores = new StoreFaultTrial(site, Number("--nodes") is >= 1 and <= 5 ? Number("--nodes") : throw new FormatException("--nodes has to be 1 to 5"), Path.Combine(One("--programs"), "disk.so"), Number("--seed"), Console.Out);
            return await stores.RunAsync(Number("--each"), given.GetValueOrDefault("--kinds", "").Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries), stop.Token) ? 0 : 1;
        case "restore":
            var restore = new RestoreTrial(Math.Max(10, Number("--sections")), TimeSpan.FromMinutes(Number("--minutes")), Path.Combine(One("--programs"), "redis-server"), Number("--seed"), site, Console.Out);
            return await restore.RunAsync(stop.Token) ? 0 : 1;
        case "unlink":
            await UnlinkTrial.RunAsync(Number("--mebibytes"), Number("--hosts"), site, Console.Out, stop.Token);
            return 0;
        case "backup":
            await new BackupTrial(Number("--checkpoints"), One("--tool"), One("--programs"), site, Console.Out)
                .RunAsync(Number("--warm"), Number("--synchronous"), Number("--rounds"), stop.Token);
            return 0;
        case "container":
            await new ContainerTrial(Number("--mebibytes"), Number("--bytes"), One("--tool"), site, Console.Out).RunAsync(stop.Token);
            return 0;
        case "relays":
            var delay = await new RelayTrial(Path.Combine(One("--programs"), "ring"), Number("--seed"), Console.Out)
                .RunAsync(site, Number("--relays"), TimeSpan.FromMinutes(Number("--minutes")), stop.Token);
            Console.WriteLine($"the slowest write beside a relay's fault took {delay.TotalMilliseconds:0} ms, and {Number("--gap")} are allowed");
            return delay.TotalMilliseconds <= Number("--gap") ? 0 : 1;
        case "relay-figures":
            await new RelayFigures(Path.Combine(One("--programs"), "ring"), TimeSpan.FromSeconds(Number("--seconds")), Console.Out)
                .RunAsync(site, Number("--relays"), Number("--rounds"), stop.Token);
            return 0;
        case "redis":
            await using (var cluster = new RedisHosts(site))
                await new RedisFaultTrial(cluster, Number("--seed"), Console.Out).RunAsync(Number("--faults"), stop.Token);
            return 0;
        case "peers" when One("--row") == RedisBench.Row:
            await using (var cluster = new RedisHosts(site))
                await new RedisBench(cluster, One("--programs"), Console.Out, Console.Error).RunAsync(Number("--rounds"), site.Directory, stop.Token);
            return 0;
        case "restarts":
            var restarts = new RestartOptions(Number("--rounds"), Number("--seed"), One("--programs"), Number("--busy"), site);
            var restarted = await new RestartTrial(restarts, Console.Out).RunAsync(stop.Token);
            restarted.Print(Console.Out);
            return restarted.Faults.Count == 0 ? 0 : 1;
        case "upgrade":
            var tls = given.TryGetValue("--certificates", out var folder) ? new TrialCertificates(folder) : null;
            await using (var upgrade = new UpgradeTrial(site, tls, One("--programs"), Number("--seed"), Console.Out) { Previous = One("--previous"), Tool = One("--tool") })
            {
                var gap = (await upgrade.RunAsync(stop.Token)).TotalMilliseconds;
                Console.WriteLine($"nothing lost; the longest gap of a planned step is {gap:0} ms, and {Number("--gap")} are allowed");
                return gap <= Number("--gap") ? 0 : 1;
            }

        case "catch-up":
            site = site with { Journal = TrialSite.PostgreSql(One("--postgresql")) };
            await new CatchUpTrial(Number("--mebibytes"), Number("--megabits"), One("--tool"), site, Console.Out).RunAsync(Number("--rounds"), stop.Token);
            return 0;
        case "handshakes":
            var handshakes = HandshakeOptions.Of(Number("--rounds"), Number("--points"), Number("--seed"), One("--programs"), One("--certificates"), One("--postgresql"), site);
            var shaken = await new HandshakeTrial(handshakes, Console.Out).RunAsync(stop.Token);
            shaken.Print(Console.Out);
            return shaken.Faults.Count == 0 ? 0 : 1;
        case "takeovers":
            var hosts = Number("--hosts") is 2 or 3 ? Number("--hosts") : throw new FormatException("--hosts has to be 2 or 3");
            var takeover = given.TryGetValue("--postgresql", out var server)
                ? new TakeoverTrial(Number("--kills"), PartitionNetwork.Places(hosts), Number("--stops") == 1, site with { Journal = TrialSite.PostgreSql(server) }, Console.Out)
                : new TakeoverTrial(Number("--kills"), TrialPlace.OnLoopback(hosts), Number("--stops") == 1, site, Console.Out);
            var takeovers = await takeover.RunAsync(stop.Token);
            takeovers.Print(Console.Out);
            return takeovers.Faults.Count == 0 ? 0 : 1;
        case "limits":
            return await new LimitTrial(Number("--kills"), site, Console.Out).RunAsync(only, stop.Token) ? 0 : 1;
        case "millions":
            var sections = Number("--sections") >= 1_000 ? Number("--sections") : throw new FormatException("--sections has to be 1000 at least");
            return await new MillionsTrial(sections, TimeSpan.FromMinutes(Number("--minutes")), One("--programs"), Number("--seed"), site, Console.Out).RunAsync(only, stop.Token) ? 0 : 1;
        case "partitions":
            var cut = await new PartitionTrial(Number("--hosts"), Number("--rounds"), site with { Journal = TrialSite.PostgreSql(One("--postgresql")) }, Console.Out).RunAsync(stop.Token);
            cut.Print(Console.Out);
            return cut.Faults.Count == 0 ? 0 : 1;
        case "journals":
            await new JournalComparison(new(One("--certificates")), site, Console.Out).RunAsync(Number("--warm"), Number("--rounds"), stop.Token);
            return 0;
        case "machines":
            var machines = new MachineTrial(new(One("--certificates")), site, Console.Out);
            var deaths = await machines.RunAsync(Number("--kills"), TimeSpan.FromSeconds(Number("--away")), stop.Token);
            deaths.Print(Console.Out);
            return deaths.Faults.Count == 0 ? 0 : 1;
        case "peers":
            if (One("--row") == DiskTrial.Row)
            {
                await new DiskTrial(Number("--rounds"), One("--programs"), site, Console.Error).RunAsync(Console.Out, stop.Token);
                return 0;
            }

            if (One("--row") == ColdTrial.Row)
            {
                await new ColdTrial(Number("--rounds"), One("--programs"), site, Console.Error).RunAsync(Console.Out, stop.Token);
                return 0;
            }

            var peers = PeerOptions.Of(Number("--rounds"), One("--row"), One("--programs"), site);
            var compared = await new PeerTrial(peers, Console.Error).RunAsync(stop.Token);
            if (Number("--json") == 0)
                compared.WriteText(Console.Out);
            else
                compared.WriteJson(Console.OpenStandardOutput());
            return 0;
        default:
            throw new FormatException("which trial?");
    }

    string One(string name) => given.TryGetValue(name, out var value) ? value : throw new FormatException($"{name} is needed");

    int Number(string name) => int.TryParse(One(name), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        ? number
        : throw new FormatException($"{name} {One(name)} is no number");
}
catch (FormatException wrong)
{
    Console.Error.WriteLine($"{wrong.Message}\n{Usage}");
    return 2;
}
catch (Exception fault) when (fault is TrialException or OperationCanceledException)
{
    Console.Error.WriteLine(fault.Message);
    return 1;
}

void Stop(PosixSignalContext signal)
{
    signal.Cancel = true;
    stop.Cancel();
}

static Dictionary<string, string> Given(string[] args)
{
    var given = new Dictionary<string, string>();
    for (var i = 1; i < args.Length; i += 2)
        if (!Usage.Contains($"{args[i]} ", StringComparison.Ordinal) || i + 1 == args.Length || !given.TryAdd(args[i], args[i + 1]))
            throw new FormatException($"{args[i]}?");
    return given;
}

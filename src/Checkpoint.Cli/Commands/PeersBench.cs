using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Checkpoint.Cli.Native;

namespace Checkpoint.Cli.Commands;

/// <summary><c>bench --peers</c>: starts the trial that compares the service with Redis, a program of its own.</summary>
public sealed class PeersBench
{
    /// <summary>For the trial to end what it started, when this is interrupted.</summary>
    private static readonly TimeSpan EndPatience = TimeSpan.FromSeconds(10);

    private readonly Option<bool> _peers = new("--peers") { Description = "Compare three test hosts with Redis and two replicas; installs Redis with apt-get if it is missing" };
    private readonly ValueOption<int> _rounds = Values.Count("--rounds", "With --peers: how many times to measure each row", 5, "5");
    private readonly Option<string?> _row = new("--row") { Description = "With --peers: only the rows whose names have this prefix", HelpName = "NAME" };

    public void AddTo(Command command, bool isHidden)
    {
        _peers.Hidden = _rounds.Hidden = _row.Hidden = isHidden;
        command.Options.Add(_peers);
        command.Options.Add(_rounds);
        command.Options.Add(_row);
        command.Validators.Add(result =>
        {
            if (!result.GetValue(_peers) && (result.GetResult(_rounds) ?? result.GetResult(_row)) is { } alone)
                result.AddError($"{alone.Option.Name} is for --peers");
        });
    }

    public bool IsAsked(ParseResult parsed) => parsed.GetValue(_peers);

    public Task<int> RunAsync(Invocation invocation, ParseResult parsed, CancellationToken cancel)
    {
        List<string> arguments =
        [
            Checkout.FileOf(invocation.Terminal, Checkout.Trials), "peers", "--rounds", _rounds.Of(parsed).ToString(CultureInfo.InvariantCulture),
        ];
        if (parsed.GetValue(_row) is { } row)
            arguments.AddRange(["--row", row]);
        if (invocation.Json)
            arguments.Add("--json");
        invocation.Terminal.Flush();
        return NativePrograms.RunAsync(new ProcessStartInfo("bash", arguments), null, null, cancel, EndPatience);
    }
}

using System.Net;
using Checkpoint.Cli.Hosts;
using Checkpoint.Client;

namespace Checkpoint.Cli.Connection;

/// <summary>
/// A command's use of a host. All its calls together have the command's time; TRY_AGAIN (nothing was done, transient) is
/// asked again until that is over.
/// </summary>
public sealed class HostLink : IAsyncDisposable
{
    /// <summary>Any other command would be refused too.</summary>
    private const string NoPlaceAdvice = "end a program that has many clients there; the host's log says more";

    /// <summary>A host that listens but hangs must not make the next candidate wait long. The last one has all the time that there is.</summary>
    private static readonly TimeSpan HandshakeMax = TimeSpan.FromSeconds(2);

    /// <summary>Timers take at most 49 days.</summary>
    private static readonly TimeSpan TimerMax = TimeSpan.FromDays(1);

    /// <summary>A shorter attempt would turn TRY_AGAIN, which says that nothing was done, into TIMEOUT.</summary>
    private static readonly TimeSpan AttemptMin = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan PauseMax = TimeSpan.FromMilliseconds(500);

    private readonly CheckpointClient _client;
    private readonly HostPlace _place;
    private readonly TimeProvider _clock;
    private readonly TimeBudget _budget;
    private readonly HostStart _start;
    private readonly SessionProtocol.Welcome _welcome;
    private readonly EndPoint _reached;
    private HostLink? _forLongNames;
    private Task? _declared;

    private HostLink(GatewayGreeting greeting, HostPlace place, HostStart start, TimeBudget budget, TimeProvider clock)
    {
        (HostName, _place, _start, _budget, _clock) = (greeting.Welcome.HostName, place, start, budget, clock);
        _reached = greeting.Socket.RemoteEndPoint!;
        _client = CheckpointClient.Of(greeting, clock);
        _welcome = greeting.Welcome;
    }

    /// <summary>The <c>node-name</c> of the host that serves this link.</summary>
    public string HostName { get; }

    public bool IsMirror => _welcome.Host == MirrorProtocol.NoHost;

    internal SessionId Session => _welcome.Session;

    /// <summary>Whether it is at a socket of this machine.</summary>
    public bool IsLocal => _place is SocketCandidate;

    /// <summary>The path that was connected to. For links that <see cref="Invocation.ConnectHereAsync"/> made.</summary>
    public string SocketPath => ((SocketCandidate)_place).PathToUse;

    /// <exception cref="CliFailure">No candidate answers, and the message names each and why; or one refuses.</exception>
    /// <param name="start">What is advised when none of this machine answers.</param>
    public static async Task<HostLink> ConnectAsync(
        IReadOnlyList<HostPlace> places, HostStart start, TimeBudget budget, TimeProvider clock, CancellationToken cancel, Profile profile = Profile.Strict)
    {
        using var spell = budget.Spend();
        return await ConnectAsync(places, start, budget, spell, clock, cancel, profile);
    }

    /// <summary>The same within a wait that the caller has begun.</summary>
    public static async Task<HostLink> ConnectAsync(
        IReadOnlyList<HostPlace> places,
        HostStart start,
        TimeBudget budget,
        TimeBudget.Spell spell,
        TimeProvider clock,
        CancellationToken cancel,
        Profile profile = Profile.Strict)
    {
        var faults = new List<string>();
        var isForbidden = false;
        foreach (var place in places)
        {
            var longest = place == places[^1] ? TimerMax : HandshakeMax;
            var patience = TimeSpan.FromTicks(Math.Clamp(AisTime.ToTimeSpan(spell.Left).Ticks, TimeSpan.TicksPerMillisecond, longest.Ticks));
            try
            {
                // An operator meets checkpoints of every program: as B.1, any name can be opened.
                var name = $"{SessionProtocol.Hello.CommandLine}{Environment.ProcessId}";
                var hello = new SessionProtocol.Hello(SessionProtocol.Version, name, AisVersion.B11, profile);
                return new HostLink(await place.GreetAsync(hello, patience, clock, cancel), place, start, budget, clock);
            }
            catch (GatewayRefusedException other) when (other.Status == AisStatus.Version)
            {
                throw CliFailure.Refused(other.Status, other.Reason);
            }
            catch (GatewayRefusedException refused)
            {
                // Scripts that watch a host tell by it one that has all its clients from one that is gone.
                var exitCode = refused.Status == AisStatus.Access ? ExitCode.NotPermitted : ExitCode.Of(refused.Status);
                var advice = refused.Status == AisStatus.NoResources ? NoPlaceAdvice : StatusText.Advice(refused.Status);
                throw new CliFailure(exitCode, $"{place.Name}: the host refuses: {refused.Message}", advice, refused.Status);
            }
            catch (HostAwayException away)
            {
                isForbidden |= away.IsForbidden;
                faults.Add($"{place.Name} ({place.Source}): {away.Message}");
            }
        }

        throw isForbidden
            ? new CliFailure(
                ExitCode.NotPermitted,
                $"{Environment.UserName} may not use the host's socket: {string.Join("; ", faults)}",
                "call it as root, as the host's user, or as a member of the host's group ('ls -l' of the socket and of its directory shows both)")
            : new CliFailure(
                ExitCode.Unreachable,
                $"no host answers: {string.Join("; ", faults)}",
                places[^1] is EndpointPlace
                    ? $"name the port of its checkpoint.gateway.endpoint ({EndpointPlace.StandardPort}), which firewalls have to let through"
                    : start.Advice())
            {
                IsHostAway = true,
            };
    }

    /// <summary>The link on which a checkpoint can be opened: only the OpenSAF profile has names above 256 bytes, so those get a second session at the same host.</summary>
    public async ValueTask<HostLink> ForAsync(CheckpointName name, CancellationToken cancel) => name.Bytes.Length <= CheckpointName.PlainLengthMaxBytes
        ? this
        : _forLongNames ??= await ConnectAsync([_place], _start, _budget, _clock, cancel, Profile.OpenSaf);

    /// <exception cref="CheckpointException">The service refuses, or does not know the outcome. TRY_AGAIN comes only near the deadline.</exception>
    /// <exception cref="CliFailure">The connection ended, or the host is of another release.</exception>
    public async Task<T> CallAsync<T>(Func<CheckpointClient, ValueTask<T>> call, CancellationToken cancel)
    {
        using var spell = _budget.Spend();
        for (var pause = FirstPause; ; pause = TimeSpan.FromTicks(Math.Min(pause.Ticks * 2, PauseMax.Ticks)))
        {
            _client.Calls.Timeout = AisTime.ToTimeSpan(Math.Max(spell.Left, AisTime.NanosecondsPerMillisecond));
            try
            {
                return await call(_client);
            }
            catch (CheckpointException fault) when (FailureOf(fault) is { } failure)
            {
                throw failure;
            }
            catch (CheckpointException busy) when (busy.Status == AisStatus.TryAgain && spell.Left > AisTime.FromTimeSpan(pause + AttemptMin))
            {
                await Task.Delay(pause, _clock, cancel);
            }
        }
    }

    /// <inheritdoc cref="CallAsync{T}"/>
    public Task CallAsync(Func<CheckpointClient, ValueTask> call, CancellationToken cancel) => CallAsync(
        async client =>
        {
            await call(client);
            return true;
        },
        cancel);

    /// <summary>Opens an existing checkpoint. One that an import has kept for its first program stays kept.</summary>
    /// <inheritdoc cref="CallAsync{T}"/>
    public Task<ICheckpoint> VisitAsync(CheckpointName name, OpenFlags access, CancellationToken cancel) =>
        CallAsync(client => client.OpenAsync(name, access | OwnOpenFlags.KeepsImport, cancel), cancel);

    /// <summary>A question that only operators have.</summary>
    /// <inheritdoc cref="CallAsync{T}"/>
    public Task<T> AskAsync<T>(SessionProtocol.Command question, CancellationToken cancel)
        where T : SessionProtocol.Result => CallAsync(client => client.Calls.CallAsync<T>(question, cancel), cancel);

    /// <returns>Null when the host refuses.</returns>
    /// <exception cref="CliFailure">The connection ended, or the host is of another release.</exception>
    public async Task<T?> TryAskAsync<T>(SessionProtocol.Command question, CancellationToken cancel)
        where T : SessionProtocol.Result
    {
        try
        {
            return await AskAsync<T>(question, cancel);
        }
        catch (CheckpointException)
        {
            return null;
        }
    }

    /// <summary>A starting host knows of losses only when it has caught up and saved, so this waits for that.</summary>
    public async Task<SessionProtocol.Loss?> LastLossAsync(CancellationToken cancel)
    {
        if (!IsMirror)
            await CallAsync(RequireStartedAsync, cancel);
        return (await AskAsync<SessionProtocol.NodeLoss>(new SessionProtocol.GetNodeLoss(), cancel)).Last;

        async ValueTask RequireStartedAsync(CheckpointClient client)
        {
            var hosts = await client.Calls.CallAsync<SessionProtocol.NodeHosts>(new SessionProtocol.GetNodeHosts(), cancel);
            var readiness = hosts.Rows.FirstOrDefault(row => row.Host == _welcome.Host)?.Readiness;
            if (readiness is HostReadiness.CatchingUp or HostReadiness.Saving or HostReadiness.Unknown)
                throw new CheckpointException(AisStatus.TryAgain, $"{HostName} is not ready, so it may not know of lost checkpoints yet");
        }
    }

    /// <summary>For commands that change something before their first open, which a cluster of 0.10 may still refuse.</summary>
    /// <exception cref="CliFailure">The cluster's protocol is older than this release speaks.</exception>
    public async Task RequireProtocolAsync(CancellationToken cancel)
    {
        var protocol = await CallAsync(ProtocolAsync, cancel);
        if (protocol < HostProtocol.Oldest)
        {
            throw CliFailure.Refused(
                AisStatus.NotSupported,
                $"{HostName} runs a {(IsMirror ? "mirror" : "cluster")} of host protocol {protocol}, "
                + $"and this command needs {HostProtocol.Oldest}; nothing was changed",
                IsMirror ? "restart the mirror with this release" : "once all its hosts run 0.10, run 'checkpoint upgrade' there");
        }

        async ValueTask<int> ProtocolAsync(CheckpointClient client)
        {
            var hosts = await client.Calls.CallAsync<SessionProtocol.NodeHosts>(new SessionProtocol.GetNodeHosts(), cancel);
            return hosts.Protocol > 0 ? hosts.Protocol : throw new CheckpointException(AisStatus.TryAgain, $"{HostName} has no view yet");
        }
    }

    /// <summary>
    /// An export must also work where the step to 0.10 is still to be taken. A host there takes a session that has not asked this question
    /// for an older command line: it converts collections, and refuses keys above 64 MiB.
    /// </summary>
    public Task DeclareAllFormatsAsync(CancellationToken cancel) =>
        _declared ??= AskAsync<SessionProtocol.CheckpointList>(new SessionProtocol.ListVersion3Checkpoints(), cancel);

    /// <returns>Null if the checkpoint was deleted meanwhile.</returns>
    public async Task<SessionProtocol.ReplicasCompared?> CompareAsync(IncarnationId incarnation, CancellationToken cancel)
    {
        try
        {
            return await AskAsync<SessionProtocol.ReplicasCompared>(new SessionProtocol.CompareReplicas(incarnation), cancel);
        }
        catch (CheckpointException gone) when (gone.Status == AisStatus.NotExist)
        {
            return null;
        }
    }

    /// <summary>Every section, in the byte order of their ids.</summary>
    /// <inheritdoc cref="CallAsync{T}"/>
    public async Task<IReadOnlyList<SectionDescriptor>> SectionsAsync(ICheckpoint opened, CancellationToken cancel)
    {
        var sections = await CallAsync(_ => opened.DescriptorsAsync(cancel: cancel).ToListAsync(cancel), cancel);
        sections.Sort((left, right) => left.Id.Bytes.Span.SequenceCompareTo(right.Id.Bytes.Span));
        return sections;
    }

    /// <summary>
    /// For a command whose work is done, so that what comes after it finds the checkpoint closed. A failure makes nothing undone: what was not closed here is
    /// closed when this connection ends.
    /// </summary>
    public async Task CloseAsync(ICheckpoint opened, CancellationToken cancel)
    {
        try
        {
            await CallAsync(_ => opened.CloseAsync(cancel), cancel);
        }
        catch (Exception fault) when (fault is CheckpointException or CliFailure)
        {
            // The host closes it.
        }
    }

    /// <returns>What is to be said when the exception is no answer of the service's.</returns>
    public CliFailure? FailureOf(CheckpointException fault)
    {
        if (fault.Status == AisStatus.Version)
            return new CliFailure(ExitCode.Unreachable, fault.Reason, StatusText.Advice(AisStatus.Version));
        return _client.Calls.Connection.HasSession
            ? null
            : new CliFailure(
                ExitCode.Unreachable,
                $"{_place.Name}: {_client.Calls.Trouble.Why}{CliFailure.Doubt}",
                "another host of the cluster may still serve: 'checkpoint status --socket PATH', or '--host HOST:PORT'");
    }

    /// <summary>Waits until nobody listens where this link leads any more.</summary>
    /// <exception cref="CliFailure"><paramref name="lost"/>, when the deadline comes first.</exception>
    public async Task UntilGoneAsync(CliFailure lost, CancellationToken cancel)
    {
        using var spell = _budget.Spend();
        using var late = new CancellationTokenSource(TimeSpan.FromTicks(Math.Min(AisTime.ToTimeSpan(spell.Left).Ticks, TimerMax.Ticks)), _clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, late.Token);
        try
        {
            while (await (_welcome.Session.IsRelayed ? IsMemberAsync(either.Token) : _place.IsOpenAsync(_reached, either.Token)))
                await Task.Delay(FirstPause, _clock, either.Token);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw lost;
        }
    }

    /// <summary>A relay's socket outlives this link's host, so another host has to say that it has left. Unknown counts as true.</summary>
    private async Task<bool> IsMemberAsync(CancellationToken cancel)
    {
        try
        {
            await using var other = await ConnectAsync([_place], _start, _budget.ForEach(), _clock, cancel);
            var status = await other.TryAskAsync<SessionProtocol.NodeStatus>(new SessionProtocol.GetNodeStatus(), cancel);
            return status?.Nodes.Any(node => node.Host == _welcome.Host) != false;
        }
        catch (CliFailure)
        {
            return true;
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_forLongNames is not null)
            await _forLongNames.DisposeAsync();
        await _client.DisposeAsync();
    }
}

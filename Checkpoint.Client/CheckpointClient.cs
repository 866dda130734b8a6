using System.Runtime.CompilerServices;
using Checkpoint.Client.Connection;
using Checkpoint.Protocol;

namespace Checkpoint.Client;

/// <summary>
/// One connection to one host of the cluster, which moves to another host by itself when that one dies. Make one for a process and share it.
/// What its methods do and may throw stands at <see cref="ICheckpointClient"/>.
/// </summary>
public sealed class CheckpointClient : ICheckpointClient
{
    private readonly ClusterWay? _cluster;
    private readonly IDisposable? _gauge;
    private readonly IgnoredRetentions _ignoredRetentions = new();
    private readonly TaskCompletionSource _settled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile ConnectionChangedEventArgs _present = new(ConnectionStatus.Joining, "", "no host was asked yet");
    private volatile Thread? _handlerThread;
    private int _isDisposed;

    /// <param name="join">Joins with the one session that the client has; null to look for hosts as the options say.</param>
    /// <param name="told">Hears of <see cref="ConnectionChanged"/> from the first change on.</param>
    private CheckpointClient(
        CheckpointClientOptions options,
        Action<ClientConnection>? join,
        EventHandler<ConnectionChangedEventArgs>? told = null,
        SessionUse use = SessionUse.Everything)
    {
        Options = options;
        Leaders = new(this, _settled.Task, use == SessionUse.Content ? ConnectForLeaders : null);
        ConnectionChanged = told;
        var setup = new ConnectionSetup(
            new SessionProtocol.Hello(SessionProtocol.Version, options.ClientName, AisVersion.B22, Profile.Strict, KnowsOtherHosts: true),
            new ConnectionTimes(AisTime.FromTimeSpan(options.JoinTimeout), AisTime.FromTimeSpan(options.SilenceMax))
            {
                EndsWhenSilent = use == SessionUse.Leaderships,
            },
            options.WaitingCallsMax,
            options.AnswerBytesMax,
            options.Clock,
            OnConnectionChanged)
        {
            BusyPoll = options.BusyPoll,
        };
        var connection = new ClientConnection(setup);
        Calls = new CallDoor(connection, setup, options.CallTimeout);
        Writes = new(Calls);
        if (use != SessionUse.Leaderships)
        {
            var hosts = options.IsLocal ? options.SocketPath : string.Join(',', options.ContactPoints);
            _gauge = ClientGauges.Connected.Add(hosts, () => Status == ConnectionStatus.Connected ? 1 : 0);
        }

        if (join is not null)
            connection.StartWith(join);
        else if (options.IsLocal)
            connection.Start(new SocketFinder(connection, setup, () => options.SocketPath).Join);
        else if (ClusterSupport.IsThere) // Else the options were refused.
            connection.Start((_cluster = new ClusterWay(options, connection, setup)).Join);
    }

    /// <inheritdoc/>
    public event EventHandler<ConnectionChangedEventArgs>? ConnectionChanged;

    /// <inheritdoc/>
    public ConnectionStatus Status
    {
        get
        {
            WrappedClients.OnStatusRead(this);
            return _present.Status;
        }
    }

    /// <inheritdoc/>
    public string HostName => _present.HostName;

    internal CheckpointClientOptions Options { get; }

    /// <summary>Tells whether a disposal is to be ignored, because <see cref="ClientOwner"/> ends the client later.</summary>
    internal Func<bool>? IsKept { get; set; }

    /// <summary>Is told what belongs into the application's log, such as the limits that an owner has raised.</summary>
    internal Action<string>? Raised { get; set; }

    /// <summary>Is cancelled when the application that owns this client begins to stop.</summary>
    internal CancellationToken Stopping { get; set; }

    /// <summary>The latest change, with its reason.</summary>
    internal ConnectionChangedEventArgs Present => _present;

    internal CallDoor Calls { get; }

    internal LeaderSession Leaders { get; }

    internal EphemeralWrites Writes { get; }

    /// <summary>Its service is that of Checkpoint.Testing.</summary>
    internal bool IsFake { get; private init; }

    /// <summary>Told of each name whose active program this one is no more before its work has ended, and why.</summary>
    internal Action<SectionId, string>? TurnLost { get; init; }

    /// <summary>Of those who want to be the active program of a name.</summary>
    internal NamedTurns Turns { get; } = new();

    /// <summary>Joins the cluster and waits until a host serves.</summary>
    /// <exception cref="ArgumentException">The options are wrong (all faults in one message), or their Hocon makes no actor system.</exception>
    /// <exception cref="CheckpointException">
    /// TRY_AGAIN: no host served within <see cref="CheckpointClientOptions.ConnectTimeout"/>, or the own actor system ended (Akka ends it after a TLS
    /// handshake that failed). The reason says what was heard last.
    /// VERSION, at once: the host runs a release before 0.9, or speaks no version of ours.
    /// ACCESS, at once: a contact point asks for a secret and the options name none, or the hosts refuse the secret or the certificate.
    /// </exception>
    public static async ValueTask<CheckpointClient> ConnectAsync(CheckpointClientOptions options, CancellationToken cancel = default)
    {
        var client = Create(options);
        try
        {
            if (await client.SettlesAsync(cancel).ConfigureAwait(false) && client.Status == ConnectionStatus.Connected)
                return client;
        }
        catch
        {
            await client.DisposeAsync().ConfigureAwait(false);
            throw;
        }

        var ended = client.Status == ConnectionStatus.Closed ? client._present.Reason : null;
        var why = client.Calls.Trouble.Why;
        await client.DisposeAsync().ConfigureAwait(false);
        if (client.Calls.Connection.Denial is { } denial)
            throw new CheckpointException(denial.Status, denial.Reason);
        throw new CheckpointException(
            AisStatus.TryAgain,
            $"none of {string.Join(", ", options.IsLocal ? [options.SocketPath] : options.ContactPoints)} served within {options.ConnectTimeout}: {(ended is null ? why : $"{ended}; {why}")}");
    }

    /// <summary>Connects as a connection string says (<see cref="CheckpointClientOptions.Parse"/>). Without one it uses the host of this machine.</summary>
    /// <exception cref="FormatException">The string is wrong.</exception>
    /// <inheritdoc cref="ConnectAsync(CheckpointClientOptions, CancellationToken)" path="/exception"/>
    [OverloadResolutionPriority(-1)] // new() and null fit both overloads.
    public static ValueTask<CheckpointClient> ConnectAsync(string connectionString = "", CancellationToken cancel = default) =>
        ConnectAsync(CheckpointClientOptions.Parse(connectionString), cancel);

    /// <inheritdoc/>
    public async ValueTask<ICheckpoint> OpenOrCreateAsync(
        CheckpointName name,
        CheckpointAttributes? attributes = null,
        OpenFlags access = OpenFlags.Read | OpenFlags.Write,
        CancellationToken cancel = default)
    {
        var wanted = (attributes ?? CheckpointAttributes.Default).ToCreationAttributes();
        if (ActiveNames.Checkpoint.Equals(name))
            return await OpenExactlyAsync(name, wanted, access, cancel).ConfigureAwait(false); // Its retention is fixed.
        return await CallSpan.RunAsync(nameof(OpenOrCreateAsync), name, OpenAndRaiseAsync).ConfigureAwait(false);

        async ValueTask<ICheckpoint> OpenAndRaiseAsync()
        {
            var opened = await OpenExactlyAsync(name, wanted, access, cancel).ConfigureAwait(false);
            var raised = opened.Attributes with { NamedRetention = attributes?.NamedRetention };
            var raise = new OwnerRaise(this, opened, raised, warning => Warn(this, warning))
            {
                MayRead = access.HasFlag(OpenFlags.Read),
                Ignored = _ignoredRetentions,
            };
            return await raise.RunAsync(cancel).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<ICheckpoint> OpenAsync(
        CheckpointName name, OpenFlags access = OpenFlags.Read | OpenFlags.Write, CancellationToken cancel = default) =>
        Handle(name, await Calls.CallAsync<SessionProtocol.Opened>(new SessionProtocol.Open(NotNull(name), access, null), cancel).ConfigureAwait(false));

    /// <inheritdoc/>
    public async ValueTask<ICheckpoint?> TryOpenAsync(
        CheckpointName name, OpenFlags access = OpenFlags.Read | OpenFlags.Write, CancellationToken cancel = default)
    {
        var answer = await Calls.TryCallAsync(new SessionProtocol.Open(NotNull(name), access, null), cancel, AisStatus.NotExist).ConfigureAwait(false);
        return answer.Status == AisStatus.NotExist ? null : Handle(name, CallDoor.Expect<SessionProtocol.Opened>(answer));
    }

    /// <inheritdoc/>
    public async ValueTask UnlinkAsync(CheckpointName name, CancellationToken cancel = default) =>
        await Calls.CallAsync(new SessionProtocol.Unlink(NotNull(name)), cancel).ConfigureAwait(false);

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<CheckpointInfo>> ListAsync(CancellationToken cancel = default) =>
        [.. (await this.ListRowsAsync(cancel).ConfigureAwait(false)).Select(row => row.ToInfo())];

    /// <inheritdoc/>
    public async ValueTask<CheckpointDetails> DescribeAsync(CheckpointName name, CancellationToken cancel = default) =>
        (await this.ShowAsync(NotNull(name), cancel).ConfigureAwait(false)).ToDetails();

    /// <inheritdoc/>
    public async ValueTask DrainAsync(string node, TimeSpan? timeout = null, CancellationToken cancel = default) =>
        CallDoor.OkOrThrow(await Calls.RunAsync(Calls.Make(new SessionProtocol.Drain(NotNull(node)), timeout), cancel).ConfigureAwait(false));

    /// <summary>
    /// Ends the connection; the service closes every handle that is still open. Calls without an answer end in BAD_HANDLE, or in TIMEOUT where something may have
    /// been done.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (IsKept?.Invoke() != true && Interlocked.Exchange(ref _isDisposed, 1) == 0)
        {
            _gauge?.Dispose();
            Calls.Connection.Close("the client was disposed of");
            if (_handlerThread != Thread.CurrentThread) // The end is announced only after a running handler has returned.
                await _closed.Task.ConfigureAwait(false);
            var ending = EndAsync();
            if (Leaders.IsIdle) // Otherwise a leader's work still runs, and may be the caller.
                await ending.ConfigureAwait(false);
        }
    }

    /// <summary>Begins to join, without waiting for it: calls wait inside their deadline.</summary>
    /// <param name="told">Hears of every change of the connection.</param>
    /// <param name="turnLost">See <see cref="TurnLost"/>.</param>
    internal static CheckpointClient Create(
        CheckpointClientOptions options,
        EventHandler<ConnectionChangedEventArgs>? told = null,
        Action<SectionId, string>? turnLost = null,
        SessionUse use = SessionUse.Content)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        return new CheckpointClient(options, null, told, use) { TurnLost = turnLost };
    }

    /// <summary>Opens or creates, with attributes that are not rounded to .NET's types.</summary>
    internal async ValueTask<ICheckpoint> OpenExactlyAsync(CheckpointName name, CreationAttributes attributes, OpenFlags access, CancellationToken cancel)
    {
        var open = new SessionProtocol.Open(NotNull(name), access | OpenFlags.Create, attributes);
        return Handle(name, await Calls.CallAsync<SessionProtocol.Opened>(open, cancel).ConfigureAwait(false));
    }

    /// <summary>See <see cref="CheckpointClientOptions.OnWarning"/>.</summary>
    internal static void Warn(ICheckpointClient client, string warning)
    {
        if (client.Unwrap() is { Options.OnWarning: { } handler })
            handler(warning);
        else
            Console.Error.WriteLine($"checkpoint client: warning: {warning}");
    }

    /// <summary>Waits for the first host, or for the client's end; for <see cref="CheckpointClientOptions.ConnectTimeout"/> at most.</summary>
    /// <returns>False: it still looks for a host.</returns>
    internal async Task<bool> SettlesAsync(CancellationToken cancel = default)
    {
        try
        {
            await _settled.Task.WaitAsync(Options.ConnectTimeout, Options.Clock, cancel).ConfigureAwait(false);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    /// <summary>
    /// For programs that look into one host, as the command line does: the client has the session that the greeting began and ends with it, since what
    /// it says is about that host.
    /// </summary>
    internal static CheckpointClient Of(GatewayGreeting greeting, TimeProvider clock) =>
        new(
            new CheckpointClientOptions { Transport = ClientTransport.Socket, Clock = clock, SilenceMax = Timeout.InfiniteTimeSpan },
            connection => new SocketLink(greeting, connection, clock).Join(1));

    /// <summary>For a service that is none of hosts: the client has the session that <paramref name="join"/> brings, and ends with it.</summary>
    /// <param name="told">Hears of every change of the connection.</param>
    internal static CheckpointClient Of(CheckpointClientOptions options, Action<ClientConnection> join, EventHandler<ConnectionChangedEventArgs> told) =>
        new(options, join, told) { IsFake = true };

    /// <summary>These commands are encoded later, perhaps on another thread, where a null would end the client or the process.</summary>
    private static T NotNull<T>(T? argument, [CallerArgumentExpression(nameof(argument))] string name = "")
        where T : class => argument ?? throw new ArgumentNullException(name);

    private CheckpointClient ConnectForLeaders() => new(_cluster?.OptionsForSecondSession() ?? Options, null, use: SessionUse.Leaderships);

    private async Task EndAsync()
    {
        await Leaders.CloseAsync("the client was disposed of").ConfigureAwait(false);
        if (_cluster is not null)
            await _cluster.EndAsync().ConfigureAwait(false);
    }

    private SessionCheckpoint Handle(CheckpointName name, SessionProtocol.Opened opened) =>
        new(this, opened.Handle, name, opened.Incarnation, opened.Attributes);

    private void OnConnectionChanged(ConnectionChangedEventArgs changed)
    {
        _present = changed;

        // A handler that is added after ConnectAsync has returned must not hear of that first connection.
        var handlers = ConnectionChanged;
        if (changed.Status == ConnectionStatus.Closed)
            _ = Leaders.CloseAsync(changed.Reason);
        if (changed.Status is ConnectionStatus.Connected or ConnectionStatus.Closed)
            _settled.TrySetResult();
        _handlerThread = Thread.CurrentThread;
        try
        {
            handlers?.Invoke(this, changed);
        }
        finally
        {
            _handlerThread = null;
            if (changed.Status == ConnectionStatus.Closed)
                _closed.TrySetResult();
        }
    }
}

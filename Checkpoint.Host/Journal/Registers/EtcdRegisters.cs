using Checkpoint.Host.Configuration;
using Checkpoint.Protocol;
using Checkpoint.Transport.Tls;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace Checkpoint.Host.Journal;

/// <summary>
/// Registers as keys in etcd. A machine that has just died may have run etcd's leader, or the member that this host uses, and a request to
/// either hangs for seconds. So requests are hedged: one that is not answered at once is repeated at the next endpoint, and the first
/// answer wins. A member that was replaced can start as an empty cluster of its own, so only the cluster of most endpoints is believed.
/// </summary>
public sealed class EtcdRegisters(EtcdOptions options, TimeProvider clock) : IViewRegisters
{
    private const int QuickRepeats = 20;
    private const string Stray = "it belongs to another etcd cluster";
    private const string Learner = "it is a learner, which has no vote until 'checkpoint cluster install' or 'etcdctl member promote' succeeds";

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan QuickRepeat = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan SlowRepeat = TimeSpan.FromMilliseconds(200);

    private readonly GrpcChannel[] _channels = [.. options.Endpoints.Select(endpoint => ChannelOf(endpoint, options.Tls))];

    /// <summary>The endpoint that answered last.</summary>
    private volatile int _preferred;

    /// <summary>The id of the cluster of most endpoints; 0 while that is not known.</summary>
    private ulong _cluster;

    /// <summary>Null if the next request has to find <see cref="_cluster"/> first.</summary>
    private volatile Task? _identified;

    /// <summary>It is never written.</summary>
    private ByteString HealthKey => ByteString.CopyFromUtf8($"{options.Prefix}health");

    public async Task<Register> ReadAsync(string key)
    {
        var range = new RangeRequest { Key = ByteString.CopyFromUtf8(options.Prefix + key) }; // Linearizable unless it says otherwise.
        return RegisterOf(range, ValueOf(await AskAsync((kv, cancel) => kv.RangeAsync(range, cancellationToken: cancel), isRead: true).ConfigureAwait(false)));
    }

    /// <summary>This also keeps a connection to every endpoint, so that a failover needs no handshake.</summary>
    public async Task<Alarm?> CheckAsync()
    {
        var write = WriteFailureAsync();
        var members = await Task.WhenAll(_channels.Select(StatusAsync)).ConfigureAwait(false);
        TryFollow(members);
        return EtcdHealth.Evaluate(members, await write.ConfigureAwait(false));
    }

    public void Dispose() => Array.ForEach(_channels, channel => channel.Dispose());

    private static GrpcChannel ChannelOf(Uri endpoint, TlsOptions? tls) => GrpcChannel.ForAddress(endpoint, new()
    {
        HttpHandler = TlsHandler.Create(endpoint.Scheme == Uri.UriSchemeHttps ? host => TlsCredentials.Load(tls!).ForClient(host) : null),
        DisposeHttpClient = true,
        DisableResolverServiceConfig = true,
    });

    private static ByteString ValueOf(RangeResponse range) => range.Kvs is [var only] ? only.Value : ByteString.Empty;

    private static ulong ClusterOf(object answer) => (answer is TxnResponse outcome ? outcome.Header : ((RangeResponse)answer).Header).ClusterId;

    private static string MessageOf(Exception failure) => failure switch
    {
        RpcException { StatusCode: StatusCode.Cancelled or StatusCode.DeadlineExceeded } => "no answer",
        RpcException { Status.DebugException: { } cause } => cause.GetBaseException().Message,
        RpcException refusal => refusal.Status.Detail,
        _ => failure.GetBaseException().Message,
    };

    /// <summary>It ends as soon as a majority has answered, so a member that hangs does not delay a start.</summary>
    private async Task IdentifyAsync()
    {
        List<EtcdHealth.Member> answers = [];
        await foreach (var status in Task.WhenEach(_channels.Select(StatusAsync)).ConfigureAwait(false))
        {
            answers.Add(await status.ConfigureAwait(false));
            var isKnown = TryFollow(answers);
            if (isKnown)
                return;
        }
    }

    private bool TryFollow(IEnumerable<EtcdHealth.Member> answers)
    {
        var majority = EtcdHealth.MajorityCluster(answers, _channels.Length);
        if (majority != 0)
            Volatile.Write(ref _cluster, majority);
        return majority != 0;
    }

    private Register RegisterOf(RangeRequest range, ByteString before) => new(before.Memory, (value, _) => TryReplaceAsync(range, before, UnsafeByteOperations.UnsafeWrap(value)));

    /// <summary>
    /// It compares the value and not the revision, because an etcd that was restored from a snapshot uses revisions again.
    /// </summary>
    private async Task<Register?> TryReplaceAsync(RangeRequest range, ByteString before, ByteString value)
    {
        var unchanged = before.IsEmpty
            ? new Compare { Key = range.Key, Target = Compare.Types.CompareTarget.Create, CreateRevision = 0 }
            : new Compare { Key = range.Key, Target = Compare.Types.CompareTarget.Value, Value = before };
        var transaction = new TxnRequest
        {
            Compare = { unchanged },
            Success = { new RequestOp { RequestPut = new() { Key = range.Key, Value = value } } },
            Failure = { new RequestOp { RequestRange = range } },
        };
        var outcome = await AskAsync((kv, cancel) => kv.TxnAsync(transaction, cancellationToken: cancel), isRead: false).ConfigureAwait(false);

        // A retry may find the value that an earlier attempt wrote.
        return outcome.Succeeded || ValueOf(outcome.Responses[0].ResponseRange) == value ? RegisterOf(range, value) : null;
    }

    private async Task<T> AskAsync<T>(Func<KV.KVClient, CancellationToken, AsyncUnaryCall<T>> call, bool isRead)
        where T : class
    {
        // Of one or two endpoints, none can be outvoted.
        if (_channels.Length > 2)
            await (_identified ??= IdentifyAsync()).ConfigureAwait(false);
        var cluster = _channels.Length > 2 ? Volatile.Read(ref _cluster) : 0;
        using var over = new CancellationTokenSource(RequestTimeout, clock);
        var (first, reasons) = (_preferred, Enumerable.Repeat("no answer", _channels.Length).ToArray());
        List<Task<T?>> attempts = [];
        try
        {
            for (var count = 0; !over.IsCancellationRequested; count++)
            {
                attempts.Add(AttemptAsync((first + count) % _channels.Length, over.Token));
                var repeat = Task.Delay(count < QuickRepeats ? QuickRepeat : SlowRepeat, clock);
                while (await Task.WhenAny([repeat, .. attempts]).ConfigureAwait(false) is Task<T?> ended && attempts.Remove(ended))
                {
                    if (await ended.ConfigureAwait(false) is { } answer)
                        return answer;
                    if (count + 1 < _channels.Length)
                        break; // The next one has not been asked yet.
                }
            }
        }
        finally
        {
            await over.CancelAsync().ConfigureAwait(false);
        }

        // An etcd that was restored or was down at the start has an id that is not known yet.
        if (cluster == 0 || reasons.Contains(Stray))
            _identified = null;
        throw new RegisterException($"etcd does not answer: {string.Join("; ", options.Endpoints.Zip(reasons, (endpoint, why) => $"{endpoint.Authority}: {why}"))}", isRead);

        async Task<T?> AttemptAsync(int index, CancellationToken cancel)
        {
            try
            {
                using var pending = call(new(_channels[index]), cancel);
                var answer = await pending.ConfigureAwait(false);
                if (cluster != 0 && ClusterOf(answer) != cluster)
                {
                    reasons[index] = Stray;
                    return null;
                }

                _preferred = index;
                return answer;
            }
            catch (RpcException e) when (e.StatusCode is StatusCode.PermissionDenied or StatusCode.Unauthenticated or StatusCode.InvalidArgument or StatusCode.ResourceExhausted)
            {
                throw new RegisterException($"etcd refuses: {e.Status.Detail}", isRead, e);
            }
            catch (Exception e) when (e is RpcException or ObjectDisposedException)
            {
                reasons[index] = cancel.IsCancellationRequested ? reasons[index] : MessageOf(e);
                return null;
            }
        }
    }

    /// <summary>etcd checks the rights and the quota for a put even if its condition is false, as here.</summary>
    private async Task<string?> WriteFailureAsync()
    {
        var dryRun = new TxnRequest
        {
            Compare = { new Compare { Key = HealthKey, Target = Compare.Types.CompareTarget.Version, Version = -1 } },
            Success = { new RequestOp { RequestPut = new() { Key = HealthKey } } },
        };
        try
        {
            await AskAsync((kv, cancel) => kv.TxnAsync(dryRun, cancellationToken: cancel), isRead: true).ConfigureAwait(false);
            return null;
        }
        catch (RegisterException e)
        {
            return e.Message;
        }
    }

    /// <summary>Many versions tell their status only to the role root. A linearizable read also shows that the member has a leader.</summary>
    private async Task<EtcdHealth.Member> AskMemberAsync(GrpcChannel channel, CancellationToken late)
    {
        try
        {
            var status = await new Maintenance.MaintenanceClient(channel).StatusAsync(new(), cancellationToken: late).ConfigureAwait(false);
            return status switch
            {
                { Leader: 0 } => new(channel.Target, "it has no leader", status.Header.ClusterId, []),
                { IsLearner: true } => new(channel.Target, Learner, status.Header.ClusterId, []),
                _ => new(channel.Target, null, status.Header.ClusterId, status.Errors),
            };
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.PermissionDenied or StatusCode.Unknown)
        {
            var read = await new KV.KVClient(channel).RangeAsync(new() { Key = HealthKey }, cancellationToken: late).ConfigureAwait(false);
            return new(channel.Target, null, read.Header.ClusterId, []);
        }
    }

    private async Task<EtcdHealth.Member> StatusAsync(GrpcChannel channel)
    {
        using var late = new CancellationTokenSource(RequestTimeout, clock);
        try
        {
            return await AskMemberAsync(channel, late.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is RpcException or ObjectDisposedException)
        {
            return new(channel.Target, MessageOf(e), 0, []);
        }
    }
}

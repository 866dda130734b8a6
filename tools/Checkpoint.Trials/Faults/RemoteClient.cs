using Checkpoint.Trials.Histories;

namespace Checkpoint.Trials.Faults;

/// <summary>A .NET client, which moves to another host when its own dies.</summary>
public sealed class RemoteClient : ICallingClient
{
    /// <summary>Above what a change of hosts takes, so that most calls have an outcome.</summary>
    public static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan CreatePatience = TimeSpan.FromSeconds(30);

    private static readonly CheckpointAttributes Attributes = new()
    {
        Retention = TimeSpan.FromMinutes(10), MaxSections = 4096, MaxSectionSize = LargeSection.Bytes, MaxSectionIdSize = 32,
    };

    /// <summary>As <c>caller.c</c> has them: who opens what is there has to name the same.</summary>
    private static readonly CheckpointAttributes NameAttributes = new() { Retention = TimeSpan.FromMinutes(1), MaxSections = 1, MaxSectionSize = 8, MaxSectionIdSize = 8 };

    private readonly CheckpointClient _client;
    private readonly CheckpointName _checkpoint;
    private ICheckpoint? _handle;

    private RemoteClient(string name, CheckpointClient client, string checkpoint) => (Name, _client, _checkpoint) = (name, client, new CheckpointName(checkpoint));

    public string Name { get; }

    /// <summary>For calls on other checkpoints, which are not recorded.</summary>
    public ICheckpointClient Client => _client;

    public static async Task<RemoteClient> StartAsync(string name, IReadOnlyList<TrialHost> hosts, string checkpoint, CancellationToken cancel)
    {
        var options = TrialHost.ContactOf(hosts, name) with { CallTimeout = CallTimeout };
        return new RemoteClient(name, await CheckpointClient.ConnectAsync(options, cancel), checkpoint);
    }

    /// <summary>Creates the checkpoint that all clients use. On a busy machine a host may be left out just then: it is asked again, which does no harm.</summary>
    /// <exception cref="CheckpointException">The service refuses.</exception>
    public async Task CreateAsync(CancellationToken cancel) => _handle = await Wait.RetryAsync(
        () => _client.OpenOrCreateAsync(_checkpoint, Attributes, cancel: cancel), Wait.IsTransient, CreatePatience, cancel);

    public async Task<CallAnswer> CallAsync(PlannedCall call)
    {
        var called = Now();
        try
        {
            _handle ??= await _client.OpenAsync(_checkpoint);
            called = Now();
            var read = call.IsOfName ? await DoAsync(new CheckpointName(call.Parts[0].Section), call.Kind) : await DoAsync(_handle, call);
            return new CallAnswer(AisStatus.Ok, called, Now(), read);
        }
        catch (CheckpointException fault)
        {
            var returned = Now();
            if (fault.Status == AisStatus.BadHandle)
                _handle = null;
            return new CallAnswer(fault.Status, called, returned, []);
        }
    }

    public ValueTask DisposeAsync() => _client.DisposeAsync();

    /// <summary>Nanoseconds of the monotonic clock, which the C library's clients read too.</summary>
    public static long Now() => Stopwatch.GetTimestamp() * (1_000_000_000 / Stopwatch.Frequency);

    private async Task<IReadOnlyList<byte[]>> DoAsync(CheckpointName name, OperationKind kind)
    {
        if (kind == OperationKind.Unlink)
        {
            await _client.UnlinkAsync(name);
            return [];
        }

        await using var opened = kind == OperationKind.Open ? await _client.OpenAsync(name) : await _client.OpenOrCreateAsync(name, NameAttributes);
        return [opened.Incarnation.Value.ToByteArray()];
    }

    private static async Task<IReadOnlyList<byte[]>> DoAsync(ICheckpoint handle, PlannedCall call)
    {
        var (section, data) = (new SectionId(call.Parts[0].Section), call.IsLarge && call.Parts[0].Data.Length > 0 ? LargeSection.From(call.Parts[0].Data) : call.Parts[0].Data);
        switch (call.Kind)
        {
            case OperationKind.Create:
                await handle.CreateSectionAsync(section, data, call.Expires);
                return [];
            case OperationKind.Delete:
                await handle.DeleteSectionAsync(section);
                return [];
            case OperationKind.Overwrite:
                await handle.OverwriteAsync(section, data);
                return [];
            case OperationKind.Write:
                await handle.WriteAsync([.. call.Parts.Select(part => new WriteElement(new SectionId(part.Section), part.Offset, part.Data))]);
                return [];
            default:
                var read = await handle.ReadAsync([.. call.Parts.Select(part => new ReadElement(new SectionId(part.Section), part.Offset, part.Size))]);
                return [.. read.Select(found => call.IsLarge ? LargeSection.FirstOf(found.ToArray()) : found.ToArray())];
        }
    }
}

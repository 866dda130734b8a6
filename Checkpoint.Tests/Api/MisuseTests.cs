using System.Reflection;
using System.Runtime.CompilerServices;
using Checkpoint.Client;
using Checkpoint.Testing;
using Checkpoint.Transport.Tls;
using Microsoft.Extensions.DependencyInjection;

namespace Checkpoint.Tests.Api;

/// <summary>A caller's mistake is an exception for that caller. It neither hangs nor harms the client that others share.</summary>
public sealed class MisuseTests : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private static readonly Dictionary<string, Func<ICheckpointClient, ICheckpoint, Task>> CallsWithNull = new()
    {
        ["OpenAsync"] = (client, _) => client.OpenAsync(null!).AsTask(),
        ["TryOpenAsync"] = (client, _) => client.TryOpenAsync(null!).AsTask(),
        ["OpenOrCreateAsync"] = (client, _) => client.OpenOrCreateAsync(null!).AsTask(),
        ["UnlinkAsync"] = (client, _) => client.UnlinkAsync(null!).AsTask(),
        ["DescribeAsync"] = (client, _) => client.DescribeAsync(null!).AsTask(),
        ["DrainAsync"] = (client, _) => client.DrainAsync(null!).AsTask(),
        ["RunAsActiveAsync"] = (client, _) => client.RunAsActiveAsync("job", (Func<long, CancellationToken, Task>)null!),
        ["WriteAsync"] = (_, checkpoint) => checkpoint.WriteAsync(null!).AsTask(),
        ["WriteAsync, an element"] = (_, checkpoint) => checkpoint.WriteAsync([null!]).AsTask(),
        ["ReadAsync"] = (_, checkpoint) => checkpoint.ReadAsync((IReadOnlyList<ReadElement>)null!).AsTask(),
        ["ReadAsync, an element"] = (_, checkpoint) => checkpoint.ReadAsync([null!]).AsTask(),
        ["CommitAsync"] = (_, checkpoint) => checkpoint.CommitAsync(null!).AsTask(),
        ["UpdateAsync"] = (_, checkpoint) => checkpoint.UpdateAsync("a", null!).AsTask(),
        ["SectionId"] = (_, checkpoint) => checkpoint.ReadAsync(new SectionId((byte[])null!)).AsTask(),
        ["AddCheckpoint"] = (_, _) => Task.FromResult(new ServiceCollection().AddCheckpoint(null!)),
    };

    private readonly FakeCheckpointService _service = new();
    private ICheckpointClient _client = null!;
    private ICheckpoint _checkpoint = null!;

    public static TheoryData<string> NullCalls => [.. CallsWithNull.Keys];

    public async Task InitializeAsync()
    {
        _client = await _service.ConnectAsync();
        _checkpoint = await _client.OpenOrCreateAsync("safCkpt=misused");
        await _checkpoint.SetAsync("a", new byte[] { 7 });
    }

    public async Task DisposeAsync() => await _service.DisposeAsync();

    [Theory(DisplayName = "A null argument is an ArgumentNullException, and the client goes on")]
    [MemberData(nameof(NullCalls))]
    public async Task Null_argument(string call)
    {
        await Assert.ThrowsAsync<ArgumentNullException>(() => CallsWithNull[call](_client, _checkpoint).WaitAsync(Patience));

        Assert.Equal([7], (await _checkpoint.ReadAsync("a")).ToArray());
    }

    [Fact(DisplayName = "An application's own ICheckpoint from before transactions refuses them by name")]
    public async Task Default_methods()
    {
        var commit = DefaultOf<ValueTask>(nameof(ICheckpoint.CommitAsync));
        var tryCommit = DefaultOf<ValueTask<bool>>(nameof(ICheckpoint.TryCommitAsync));

        Assert.Contains("no transactions", (await Assert.ThrowsAsync<NotSupportedException>(async () => await commit(new(), default))).Message);
        await Assert.ThrowsAsync<NotSupportedException>(async () => await tryCommit(new(), default));

        // A delegate that is made of the address does not dispatch to the override.
        Func<CheckpointTransaction, CancellationToken, T> DefaultOf<T>(string name) =>
            (Func<CheckpointTransaction, CancellationToken, T>)Activator.CreateInstance(
                typeof(Func<CheckpointTransaction, CancellationToken, T>), _checkpoint, typeof(ICheckpoint).GetMethod(name)!.MethodHandle.GetFunctionPointer())!;
    }

    [Fact(DisplayName = "An application's own ICheckpoint from before raised limits refuses a raise by name")]
    public async Task Default_raise()
    {
        var address = typeof(ICheckpoint).GetMethod(nameof(ICheckpoint.RaiseLimitsAsync))!.MethodHandle.GetFunctionPointer();
        var raise = (Func<CheckpointLimits, CancellationToken, ValueTask>)Activator.CreateInstance(
            typeof(Func<CheckpointLimits, CancellationToken, ValueTask>), _checkpoint, address)!;

        Assert.Contains("cannot raise", (await Assert.ThrowsAsync<NotSupportedException>(async () => await raise(new(), default))).Message);
    }

    [Fact(DisplayName = "An option that is null is refused by its name, or is the empty text where that has a meaning")]
    public void Null_option()
    {
        foreach (var property in NotNullable<CheckpointClientOptions>())
        {
            var options = new CheckpointClientOptions { Transport = ClientTransport.Socket };
            property.SetValue(options, null);
            if (property.GetValue(options) is not "")
                Assert.Contains($"{property.Name} is null", Assert.Throws<ArgumentException>(options.Validate).Message, StringComparison.Ordinal);
        }

        Assert.Equal(new TlsOptions { Certificate = "" }, new TlsOptions { Certificate = null!, Key = null!, Password = null!, Authority = null! });
        var contacts = new CheckpointClientOptions { ContactPoints = [null!] };
        Assert.Contains("ContactPoints:0 is null", Assert.Throws<ArgumentException>(contacts.Validate).Message, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A handler of ConnectionChanged can dispose of the client and wait for that")]
    public async Task Disposed_by_a_handler()
    {
        var disposed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _client.ConnectionChanged += (_, changed) =>
        {
            if (changed.Status == ConnectionStatus.Joining && _client.DisposeAsync().AsTask().Wait(Patience))
                disposed.SetResult();
        };

        await _service.DisposeAsync();

        await disposed.Task.WaitAsync(Patience);
    }

    [Fact(DisplayName = "A metrics listener that throws on the lease's thread ends the leader's work")]
    public async Task Listener_throws()
    {
        await using var host = await TestTimes.StartHostAsync();
        await using var client = await CheckpointClient.ConnectAsync(host.ClientOptions);
        var working = new TaskCompletionSource();
        var isThisTest = new AsyncLocal<bool> { Value = true };
        using var listener = new System.Diagnostics.Metrics.MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == "checkpoint.client.call.duration")
                self.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, _, _, _) =>
        {
            if (isThisTest.Value && working.Task.IsCompleted && !Thread.CurrentThread.IsThreadPoolThread)
                throw new InvalidOperationException("a broken exporter");
        });
        listener.Start();

        var leading = client.RunAsActiveAsync("job", (_, lost) =>
        {
            working.TrySetResult();
            return Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, lost);
        });

        Assert.Equal("a broken exporter", (await Assert.ThrowsAsync<InvalidOperationException>(() => leading.WaitAsync(Patience))).Message);
    }

    [Fact(DisplayName = "A handler of ConnectionChanged that was removed is not called any more")]
    public async Task Removed_handler()
    {
        List<string> called = [];
        EventHandler<ConnectionChangedEventArgs> removed = (_, _) => called.Add("removed");
        _client.ConnectionChanged += removed;
        _client.ConnectionChanged += (_, _) => called.Add("kept");
        _client.ConnectionChanged -= removed;

        await _client.DisposeAsync();

        Assert.Equal("kept", Assert.Single(called.Distinct()));
    }

    [Fact(DisplayName = "After its client is disposed of, a handle answers BAD_HANDLE and a reader of changes ends")]
    public async Task Disposed_client()
    {
        await using var changes = await _checkpoint.ChangesAsync();
        var reading = changes.CollectAsync();

        await _client.DisposeAsync();

        foreach (var call in (Task[])[reading, _checkpoint.ReadAsync("a").AsTask(), _checkpoint.SectionsAsync().CollectAsync(), _client.ListAsync().AsTask()])
            Assert.Equal(AisStatus.BadHandle, (await Assert.ThrowsAsync<CheckpointException>(() => call.WaitAsync(Patience))).Status);
        await _checkpoint.DisposeAsync().AsTask().WaitAsync(Patience);
    }

    [Fact(DisplayName = "A fake service that is disposed of takes no client: its clock has stopped")]
    public async Task Disposed_service()
    {
        await _service.DisposeAsync();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => _service.ConnectAsync().AsTask());
    }

    [Fact(DisplayName = "The default value of each public struct can be printed, hashed, compared and read")]
    public void Default_structs()
    {
        var structs = typeof(SectionId).Assembly.GetExportedTypes().Where(type => type is { IsValueType: true, IsEnum: false }).ToList();

        Assert.Contains(typeof(SectionId), structs);
        Assert.All(structs, type =>
        {
            var (one, other) = (RuntimeHelpers.GetUninitializedObject(type), RuntimeHelpers.GetUninitializedObject(type));
            Assert.Equal((true, other.GetHashCode(), other.ToString()), (one.Equals(other), one.GetHashCode(), one.ToString()));
            Assert.All(type.GetProperties(), property => Assert.Equal(property.GetValue(other), property.GetValue(one)));
        });
    }

    private static IEnumerable<PropertyInfo> NotNullable<T>() => typeof(T).GetProperties()
        .Where(property => !property.PropertyType.IsValueType && new NullabilityInfoContext().Create(property).WriteState == NullabilityState.NotNull);
}

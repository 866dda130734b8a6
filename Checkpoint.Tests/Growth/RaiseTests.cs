using Checkpoint.Client;
using Checkpoint.Protocol;
using Checkpoint.Protocol.Collections;
using Checkpoint.Testing;
using Microsoft.Extensions.Time.Testing;

namespace Checkpoint.Tests.Growth;

/// <summary>Raised limits as programs see them.</summary>
public sealed class RaiseTests : IAsyncLifetime
{
    private static readonly CheckpointAttributes Small = new() { MaxSections = 2, MaxSectionSize = 4, MaxSectionIdSize = 2 };

    private readonly FakeCheckpointService _service = new(new FakeTimeProvider());
    private CheckpointClient _client = null!;

    public async Task InitializeAsync() => _client = (CheckpointClient)await _service.ConnectAsync();

    public async Task DisposeAsync() => await _service.DisposeAsync();

    [Fact(DisplayName = "Each refusal names the way out, and a raise ends it for a handle that another program has open")]
    public async Task Open_handles()
    {
        var earlier = await (await _service.ConnectAsync()).OpenOrCreateAsync("x", Small);
        await earlier.SetAsync("a", new byte[1]);
        await earlier.SetAsync("b", new byte[1]);
        await RefusedAsync(AisStatus.NoSpace, "raise NAME --max-sections", earlier.SetAsync("c", new byte[1]).AsTask());
        await RefusedAsync(AisStatus.InvalidParam, "raise NAME --max-section-size", earlier.SetAsync("a", new byte[5]).AsTask());
        await RefusedAsync(AisStatus.InvalidParam, "raise NAME --max-section-id-size", earlier.SetAsync("abc", new byte[1]).AsTask());

        var raiser = await _client.OpenAsync("x");
        await raiser.RaiseLimitsAsync(new() { MaxSections = 3, MaxSectionSize = 5 });
        await raiser.RaiseLimitsAsync(new() { MaxSections = 2, MaxSectionIdSize = 3, CheckpointSize = 15 });

        await earlier.SetAsync("abc", new byte[5]);
        Assert.Equal(5, (await earlier.ReadAsync("abc", size: 5)).Length);
        await RefusedAsync(AisStatus.NoSpace, "all 3 sections", earlier.SetAsync("d", new byte[1]).AsTask());
        var raised = Small with { MaxSections = 3, MaxSectionSize = 5, MaxSectionIdSize = 3, CheckpointSize = 15 };
        Assert.Equal(raised, (await earlier.GetStatusAsync()).Attributes);
        Assert.Equal(raised, (await _client.DescribeAsync("x")).Attributes);
        Assert.Equal((raised, raised), (earlier.Attributes, raiser.Attributes));
    }

    [Fact(DisplayName = "An open may name any limit from the first to the present one, and EXIST names the way out")]
    public async Task Opens()
    {
        await (await OpenAsync(10)).RaiseLimitsAsync(new() { MaxSections = 30 });

        foreach (var sections in new[] { 10, 20, 30 })
            Assert.Equal(30, (await OpenAsync(sections)).Attributes.MaxSections);
        await RefusedAsync(AisStatus.Exist, "MaxSections 30, not 31: raise its limits with 'checkpoint raise NAME", OpenAsync(31));
        await RefusedAsync(AisStatus.Exist, "created with MaxSections 10, not 9: open it without attributes", OpenAsync(9));
        await _client.UnlinkAsync("x");
        await OpenAsync(10);
        await RefusedAsync(AisStatus.Exist, "--max-sections 20", OpenAsync(20));

        Task<ICheckpoint> OpenAsync(int sections) => _client.OpenOrCreateAsync("x", Small with { MaxSections = sections }).AsTask();
    }

    [Fact(DisplayName = "A raise that cannot be done says why")]
    public async Task Refusals()
    {
        var small = await _client.OpenOrCreateAsync("x", Small);
        var single = await _client.OpenOrCreateAsync("single", Small with { MaxSections = 1 });
        var reader = await _client.OpenAsync("x", OpenFlags.Read);
        var database = await OpenExactlyAsync("database", RedisKeys.Attributes);
        var leaders = await OpenExactlyAsync(ActiveNames.Checkpoint, ActiveNames.Attributes);
        var most = new CheckpointLimits { MaxSections = uint.MaxValue };

        await RefusedAsync(AisStatus.InvalidParam, "negative", small.RaiseLimitsAsync(new() { MaxSectionSize = -1 }).AsTask());
        await RefusedAsync(AisStatus.InvalidParam, "at most", small.RaiseLimitsAsync(new() { MaxSections = 1L << 32 }).AsTask());
        await RefusedAsync(AisStatus.InvalidParam, "checkpoint size 9", small.RaiseLimitsAsync(new() { CheckpointSize = 9 }).AsTask());
        await RefusedAsync(AisStatus.BadOperation, "default section", single.RaiseLimitsAsync(most).AsTask());
        await RefusedAsync(AisStatus.Access, "Write", reader.RaiseLimitsAsync(most).AsTask());
        await RefusedAsync(AisStatus.BadOperation, "Redis database", database.RaiseLimitsAsync(most).AsTask());
        await RefusedAsync(AisStatus.Access, "belongs to the service", leaders.RaiseLimitsAsync(most).AsTask());
        Assert.Equal(Small, (await small.GetStatusAsync()).Attributes);
    }

    [Fact(DisplayName = "Generated ids keep their first size while one is free, because a C handle has no room for longer ones")]
    public async Task Generated_ids()
    {
        var checkpoint = await _client.OpenOrCreateAsync("x", new() { MaxSectionIdSize = 1 });
        await checkpoint.RaiseLimitsAsync(new() { MaxSectionIdSize = 4 });

        for (var count = 0; count < 256; count++)
            Assert.Equal(1, (await checkpoint.CreateSectionAsync(SectionId.Default)).Length);
        Assert.Equal(4, (await checkpoint.CreateSectionAsync(SectionId.Default)).Length);
    }

    [Fact(DisplayName = "The library for A.01.01 is told the limits that it expects")]
    public async Task Linux_ha()
    {
        var first = Small.ToCreationAttributes() with { IsLinuxHa = true };
        await (await OpenExactlyAsync("x", first)).RaiseLimitsAsync(new() { MaxSections = 9 });

        Assert.Equal(2, (await OpenExactlyAsync("x", first)).Attributes.MaxSections);
        Assert.Equal(2, (await _client.OpenAsync("x")).Attributes.MaxSections);
        Assert.Equal(9, (await OpenExactlyAsync("x", first with { MaxSections = 9 })).Attributes.MaxSections);
    }

    [Fact(DisplayName = "A checkpoint of openais 0.70 keeps its extra section and its mark")]
    public async Task Openais_070()
    {
        var first = Small.ToCreationAttributes() with { IsLinuxHa = true, MaxSections = 3, MaxSectionIdSize = (0x70UL << 32) + 2 };
        await (await OpenExactlyAsync("x", first)).RaiseLimitsAsync(new() { MaxSections = 9, MaxSectionIdSize = 5 });

        var status = await (await OpenExactlyAsync("x", first)).DescriptorAsync();
        Assert.Equal(first with { MaxSections = 10, MaxSectionIdSize = (0x70UL << 32) + 5 }, status.Attributes);
    }

    internal static async Task RefusedAsync(AisStatus status, string text, Task call)
    {
        var refused = await Assert.ThrowsAsync<CheckpointException>(() => call);
        Assert.Equal(status, refused.Status);
        Assert.Contains(text, refused.Reason, StringComparison.Ordinal);
    }

    private ValueTask<ICheckpoint> OpenExactlyAsync(CheckpointName name, CreationAttributes attributes) =>
        _client.OpenExactlyAsync(name, attributes, OpenFlags.Read | OpenFlags.Write, CancellationToken.None);
}

using Checkpoint.Testing;

namespace Checkpoint.Tests.Client.Names;

/// <summary>A program writes its ephemeral section after that has gone, and then it dies.</summary>
public sealed class EphemeralWriteTests : IAsyncLifetime
{
    private static readonly byte[] Data = [1, 2];

    private FakeCheckpointService _service = null!;
    private ICheckpointClient _program = null!;
    private ICheckpoint _own = null!;
    private ICheckpoint _observer = null!;

    public async Task InitializeAsync()
    {
        _service = new FakeCheckpointService();
        _program = await _service.ConnectAsync();
        _observer = await (await _service.ConnectAsync()).OpenOrCreateAsync("services");
        _own = await _program.OpenAsync("services");
        await _own.CreateEphemeralSectionAsync("me", new byte[5]);
    }

    public async Task DisposeAsync() => await _service.DisposeAsync();

    [Theory(DisplayName = "Each write that creates it again makes it ephemeral, and leaves the other sections ordinary")]
    [InlineData("set")]
    [InlineData("another handle")]
    [InlineData("update")]
    [InlineData("create")]
    [InlineData("transaction")]
    [InlineData("long transaction")]
    [InlineData("if absent")]
    public async Task Stays_ephemeral(string write)
    {
        await _observer.DeleteSectionAsync("me");
        var others = write switch { "transaction" or "if absent" => 1, "long transaction" => 20_000, _ => 0 };
        var transaction = new CheckpointTransaction().Set("me", Data);
        foreach (var number in Enumerable.Range(0, others))
            transaction.Set($"other-{number}", Data);

        await (write switch
        {
            "set" => _own.SetAsync("me", Data).AsTask(),
            "another handle" => (await _program.OpenAsync("services")).SetAsync("me", Data).AsTask(),
            "update" => _own.UpdateAsync("me", _ => Data).AsTask(),
            "create" => _own.CreateSectionAsync("me", Data).AsTask(),
            "if absent" => _own.CommitAsync(transaction.IfAbsent("me")).AsTask(),
            _ => _own.CommitAsync(transaction).AsTask(),
        });

        Assert.Equal(Data, (await _observer.ReadAsync("me")).ToArray());
        await _program.DisposeAsync();
        Assert.Null(await _observer.TryReadAsync("me"));
        Assert.Equal(others, (await _observer.GetStatusAsync()).SectionCount);
    }

    [Fact(DisplayName = "A write replaces the content of one that exists, and keeps or sets its expiration")]
    public async Task Exists()
    {
        var time = new DateTimeOffset(2100, 1, 1, 0, 0, 0, TimeSpan.Zero);
        await _own.SetAsync("me", new byte[9], SectionExpiration.At(time));
        await _own.SetAsync("me", Data);

        var section = await _observer.ReadSectionAsync("me");
        Assert.Equal((Data.Length, time), (section.Data.Length, section.Expiration));
    }

    [Fact(DisplayName = "After the program has deleted it, its id is an ordinary one")]
    public async Task Deleted()
    {
        await _own.DeleteSectionAsync("me");
        await _own.SetAsync("me", Data);

        await _program.DisposeAsync();
        Assert.NotNull(await _observer.TryReadAsync("me"));
    }
}

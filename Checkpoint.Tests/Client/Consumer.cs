namespace Checkpoint.Tests.Client;

/// <summary>A small application on some of our packages. Its argument is the socket of a host, and it prints one line for each package.</summary>
/// <param name="IsWeb">A web project, for packages that need an application builder.</param>
internal sealed record Consumer(string Name, string[] Packages, bool IsWeb)
{
    /// <summary>For each package, statements that use it and print <c>a</c>.</summary>
    private static readonly Dictionary<string, string> Uses = new()
    {
        ["Abstractions"] = """Console.WriteLine((await new SectionId[] { "a" }.ToAsyncEnumerable().Where(id => !id.IsDefault).ToListAsync()).Single());""",
        ["Client"] = """
            await using var client = await CheckpointClient.ConnectAsync(new() { Transport = ClientTransport.Socket, SocketPath = args[0] });
            await Shared.ListAsync(client);
            """,
        ["Testing"] = """
            await using var service = new FakeCheckpointService();
            await Shared.ListAsync(await service.ConnectAsync());
            """,
        ["TestKit"] = """
            await using var cluster = await Checkpoint.Testing.TestCluster.StartAsync(1);
            await using var client = await Checkpoint.Client.CheckpointClient.ConnectAsync(cluster.ConnectionString);
            await Shared.ListAsync(client);
            """,
        ["Hosting"] = """
            await using var host = await CheckpointHost.StartAsync();
            await using var client = await Checkpoint.Client.CheckpointClient.ConnectAsync(host.ClientOptions);
            await Shared.ListAsync(client);
            """,
        ["MemoryPack"] = """
            Func<ICheckpoint, ValueTask> save = checkpoint => checkpoint.SetAsync("a", new Packed("a"));
            Console.WriteLine(MemoryPack.MemoryPackSerializer.Deserialize<Packed>(MemoryPack.MemoryPackSerializer.Serialize(new Packed("a")))!.Text);
            """,
        ["Caching"] = $$"""
            {{Builder}}
            builder.Services.AddCheckpointCache();
            using var application = builder.Build();
            var cache = application.Services.GetRequiredService<Microsoft.Extensions.Caching.Distributed.IDistributedCache>();
            await cache.SetAsync("key", [97], new());
            Console.WriteLine((char)(await cache.GetAsync("key"))!.Single());
            """,
        ["AkkaHosting"] = $$"""
            {{Builder}}
            Akka.Hosting.AkkaHostingExtensions.AddAkka(builder.Services, "consumer", akka =>
                Akka.Hosting.AkkaHostingExtensions.AddHocon(akka.WithCheckpointClient(), "akka { loglevel = OFF, stdout-loglevel = OFF }", Akka.Hosting.HoconAddMode.Prepend));
            using var application = builder.Build();
            await application.StartAsync();
            await Shared.ListAsync(application.Services.GetRequiredService<Akka.Actor.ActorSystem>().GetCheckpointClient());
            await application.StopAsync();
            """,
    };

    private const string Builder = """
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.AddCheckpointClient(options => options with { Transport = ClientTransport.Socket, SocketPath = args[0] });
        """;

    /// <summary>One for each package, and last the one with all of them.</summary>
    public static IReadOnlyList<Consumer> All { get; } =
    [
        .. Uses.Keys.Select(part => new Consumer($"with{part}", [$"Checkpoint.{part}"], IsWeb: part is "Caching" or "AkkaHosting")),
        new("withAll", [.. Uses.Keys.Select(part => $"Checkpoint.{part}")], IsWeb: true),
    ];

    public string Output => string.Concat(Packages.Select(_ => "a\n"));

    public string Program => $$"""
        using Checkpoint;
        {{(Has("Client") || IsWeb ? "using Checkpoint.Client;" : "")}}
        {{string.Concat(((string[])["Testing", "Hosting", "Caching"]).Where(Has).Select(part => $"using Checkpoint.{part};\n"))}}

        {{string.Concat(Uses.Where(use => Has(use.Key)).Select(use => $"{{\n{use.Value}\n}}\n"))}}

        {{(Has("MemoryPack") ? "[MemoryPack.MemoryPackable] internal sealed partial record Packed(string Text);" : "")}}

        internal static class Shared
        {
            public static async Task ListAsync(ICheckpointClient client)
            {
                await using var checkpoint = await client.OpenOrCreateAsync("safCkpt=consumer", CancellationToken.None);
                await checkpoint.SetAsync("a", new byte[1], CancellationToken.None);
                var sections = await checkpoint.SectionsAsync().ToListAsync();
                Console.WriteLine(await checkpoint.SectionsAsync().Where(sections.Contains).Select(section => section.Id).SingleAsync());
            }
        }
        """;

    private bool Has(string part) => Packages.Contains($"Checkpoint.{part}");
}

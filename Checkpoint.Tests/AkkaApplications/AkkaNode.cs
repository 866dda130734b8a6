using Akka.Actor;
using Akka.Hosting;
using Checkpoint.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Checkpoint.Tests.AkkaApplications;

/// <summary>One process of an application with Akka.Hosting, our lease and our snapshot store.</summary>
internal sealed class AkkaNode(IHost application, ICheckpointClient client) : IAsyncDisposable
{
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    public ActorSystem System { get; } = application.Services.GetRequiredService<ActorSystem>();

    public ICheckpointClient Client => client;

    public static async Task<AkkaNode> StartAsync(ICheckpointClient client, string hocon = "", Action<AkkaConfigurationBuilder>? configure = null)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(client).AddAkka("shop", akka =>
        {
            akka.WithCheckpointLease().WithCheckpointSnapshotStore();
            configure?.Invoke(akka);
            akka.AddHocon($"akka.loglevel = OFF\nakka.stdout-loglevel = OFF\n{hocon}", HoconAddMode.Prepend);
        });
        var application = builder.Build();
        await application.StartAsync();
        return new(application, client);
    }

    public async ValueTask DisposeAsync()
    {
        await application.StopAsync();
        application.Dispose();
        await client.DisposeAsync();
    }
}

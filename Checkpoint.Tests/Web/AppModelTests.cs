using System.Net;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Checkpoint.Client;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.AspireHosting;

/// <summary>What Checkpoint.AspireHosting tells Aspire. Nothing is started here.</summary>
public sealed class AppModelTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("ckpt-aspire-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact(DisplayName = "A reference gives a project the connection string that AddCheckpointClient reads")]
    public async Task Reference()
    {
        var builder = NewBuilder();
        var state = builder.AddCheckpoint("state", hosts: 2, port: 26000).WithDataDirectory("a;{b}");

        var variables = await VariablesAsync(builder.AddExecutable("web", "true", ".").WithReference(state));

        Assert.Equal(Path.Combine(_directory.FullName, "a;{b}"), state.Resource.DataDirectory);
        var text = variables["ConnectionStrings__checkpoint"];
        Assert.StartsWith("127.0.0.1:26000,127.0.0.1:26001;", text, StringComparison.Ordinal);
        Assert.Equal($"{state.Resource.DataDirectory}/secret", CheckpointClientOptions.Parse(text).SecretFile);
        Assert.Equal(text, variables["ConnectionStrings__state"]);
    }

    [Fact(DisplayName = "Redis clients get the Redis ports, and wait for the password that serve writes")]
    public async Task RedisConnections()
    {
        var builder = NewBuilder();
        var state = builder.AddCheckpoint("state", hosts: 2, port: 26000).WithDataDirectory(".");
        var web = builder.AddExecutable("web", "true", ".")
            .WithReference(state.AddRedisConnection("cache"))
            .WithEnvironment("REDIS_URL", state.AddRedisUrl("url"));

        var pending = VariablesAsync(web);
        Assert.False(pending.IsCompleted);
        var draft = Path.Combine(_directory.FullName, "draft");
        await File.WriteAllTextAsync(draft, "abc");
        File.Move(draft, Path.Combine(_directory.FullName, "redis-password"));

        var variables = await pending.WaitAsync(TimeSpan.FromMinutes(2));
        Assert.Equal("127.0.0.1:26014,127.0.0.1:26015,password=abc,abortConnect=false", variables["ConnectionStrings__cache"]);
        Assert.Equal("redis://default:abc@127.0.0.1:26014", variables["REDIS_URL"]);
    }

    [Fact(DisplayName = "A second cluster gets other ports, and needs a connection name")]
    public async Task TwoClusters()
    {
        var builder = NewBuilder();
        var web = builder.AddExecutable("web", "true", ".").WithReference(builder.AddCheckpoint("east"));
        var west = builder.AddCheckpoint("west");

        Assert.Throws<InvalidOperationException>(() => web.WithReference(west));
        var variables = await VariablesAsync(web.WithReference(west, "checkpoint-west"));

        Assert.NotEqual(variables["ConnectionStrings__checkpoint"].Split(';')[0], variables["ConnectionStrings__checkpoint-west"].Split(';')[0]);
    }

    [Fact(DisplayName = "The ports are above those that Aspire's templates draw for the dashboard")]
    public void TemplatePorts()
    {
        var state = NewBuilder().AddCheckpoint("state", hosts: 1);

        var address = IPEndPoint.Parse(state.Resource.ConnectionStringExpression.ValueExpression.Split(';')[0]);

        Assert.InRange(address.Port, 23301, 32767);
    }

    [Theory(DisplayName = "A number of hosts or a port out of range is refused")]
    [InlineData(0, 26000, "hosts")]
    [InlineData(8, 26000, "hosts")]
    [InlineData(1, 0, "port")]
    [InlineData(1, 65516, "port")]
    public void Ranges(int hosts, int port, string parameter) =>
        Assert.Throws<ArgumentOutOfRangeException>(parameter, () => NewBuilder().AddCheckpoint("state", hosts, port));

    [Fact(DisplayName = "Loopback addresses are never published")]
    public void Publishing() => Assert.Throws<NotSupportedException>(() => NewBuilder("--operation", "publish").AddCheckpoint("state"));

    [Fact(DisplayName = "The package's page shows lines of the sample")]
    public void Page()
    {
        var shown = Repository.Read("docs/PACKAGES.md").Split("\n## Aspire\n")[1].Split("```")[1].Split('\n').Skip(1);

        Assert.Empty(shown.Except(Repository.Read("samples/Aspire/AppHost/Program.cs").Split('\n')));
    }

    private static async Task<Dictionary<string, string>> VariablesAsync(IResourceBuilder<ExecutableResource> program)
    {
        var context = new EnvironmentCallbackContext(program.ApplicationBuilder.ExecutionContext, program.Resource);
        foreach (var annotation in program.Resource.Annotations.OfType<EnvironmentCallbackAnnotation>())
            await annotation.Callback(context);

        Dictionary<string, string> variables = [];
        foreach (var (name, value) in context.EnvironmentVariables)
            variables[name] = value is IValueProvider provider ? (await provider.GetValueAsync())! : (string)value;
        return variables;
    }

    /// <summary>The builder watches no configuration files, because nothing would dispose of the watchers.</summary>
    private IDistributedApplicationBuilder NewBuilder(params string[] arguments) =>
        DistributedApplication.CreateBuilder(new DistributedApplicationOptions
        {
            Args = ["--hostBuilder:reloadConfigOnChange=false", .. arguments],
            DisableDashboard = true,
            ProjectDirectory = _directory.FullName,
        });
}

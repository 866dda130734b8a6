using System.Text;
using Checkpoint.Cli.Output;
using Checkpoint.Client;
using Checkpoint.Hosting;
using Checkpoint.Transport.Tls;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Checkpoint.Tests.Inputs;

/// <summary>Settings of a client and of the command line, as users give them.</summary>
public sealed class AppSettingsTests
{
    [Theory(DisplayName = "An empty list and null are the same as no key")]
    [InlineData("\"ContactPoints\": []")]
    [InlineData("\"Tls\": null")]
    [InlineData("\"Tls\": {}")]
    [InlineData("\"CallTimeout\": null, \"SecretFile\": null")]
    public void Absent(string more)
    {
        var options = Read($$"""{ "Transport": "Socket", {{more}} }""");

        Assert.Equal((0, null, TimeSpan.FromSeconds(10)), (options.ContactPoints.Count, options.Tls, options.CallTimeout));
    }

    [Fact(DisplayName = "Lists, durations and sizes may be written as in a variable or a host's file")]
    public void Forms()
    {
        var options = Read("""{ "ContactPoints": "127.0.0.1:1, localhost:2", "CallTimeout": "2.5s", "AnswerBytesMax": "64 MiB" }""");

        Assert.Equal(["127.0.0.1:1", "localhost:2"], options.ContactPoints);
        Assert.Equal((TimeSpan.FromSeconds(2.5), 64L << 20), (options.CallTimeout, options.AnswerBytesMax));
    }

    [Theory(DisplayName = "A setting that would have no effect is refused")]
    [InlineData("""{ "ContactPoints": ["127.0.0.1:1"] }""", "Checkpoint:ContactPoints", "use one form")]
    [InlineData("""{ "Transport": "Socket" }""", "Checkpoint", "must be a section")]
    [InlineData("""{ "Transport": "Socket", "Ssl": { "Certificate": "a.pem" } }""", "Other", "did you mean Tls?")]
    public void Ignored(string section, string variable, string cause) =>
        Assert.Contains(cause, Assert.Throws<OptionsValidationException>(() => Read(section, variable)).Message, StringComparison.Ordinal);

    [Theory(DisplayName = "Options that the socket transport does not use get a warning")]
    [InlineData("ContactPoints:0", "127.0.0.1:1", true)]
    [InlineData("Tls:Certificate", "a.p12", true)]
    [InlineData("ClientName", "shop", false)]
    public async Task Unused(string key, string value, bool warns)
    {
        using var files = new Scratch();
        using var lines = new Hosting.CheckpointHostTests.Lines();
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(
            new() { Args = ["--Checkpoint:Transport=Socket", $"--Checkpoint:SocketPath={files.PathOf("none")}", $"--Checkpoint:{key}={value}"] });
        builder.Logging.AddProvider(lines);
        builder.AddCheckpointClient();
        using var application = builder.Build();

        await application.StartAsync();
        await application.StopAsync();

        Assert.Equal(warns, lines.All.Any(line => line.Contains("no effect with Transport = Socket", StringComparison.Ordinal)));
    }

    [Fact(DisplayName = "The options of a host inside an application follow the same rules")]
    public void Embedded()
    {
        var options = ReadHost("""{ "Seeds": "a:1, b:2", "Hocon": null, "Port": null }""");

        Assert.Equal(("a:1 b:2", "", 0), (string.Join(' ', options.Seeds), options.Hocon, options.Port));
        Assert.Empty(ReadHost("""{ "Seeds": [] }""").Seeds);
        Assert.Contains(
            "CheckpointHost:Hocon is a section",
            Assert.Throws<InvalidOperationException>(() => ReadHost("""{ "Hocon": { "checkpoint.tls.enabled": "on" } }""")).Message,
            StringComparison.Ordinal);
    }

    [Fact(DisplayName = "Options that are logged show no password")]
    public void Logged()
    {
        var options = new CheckpointClientOptions { Tls = new TlsOptions { Certificate = "a.p12", Password = "hunter" }, Hocon = "password = hunter" };

        Assert.Contains("a.p12", options.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("hunter", options.ToString(), StringComparison.Ordinal);
    }

    [Theory(DisplayName = "The command line takes the sizes that it prints, and those of a file")]
    [InlineData("64 KiB", 65_536)]
    [InlineData("1.5 MiB", 1_572_864)]
    [InlineData("512 B", 512)]
    [InlineData("1 TiB", 1L << 40)]
    [InlineData("2 megabytes", 2_000_000)]
    [InlineData("1Gi", 1L << 30)]
    public void Sizes(string text, long bytes) => Assert.Equal((true, bytes), (SizeText.TryParse(text, out var read, out _), read));

    [Fact(DisplayName = "MB on the command line gets a warning, but not where standard error is JSON")]
    public async Task Ambiguous_size()
    {
        using var files = new Scratch();
        string[] put = ["put", "safCkpt=a", "s", "--text", "x", "--max-section-size", "1MB", "--socket", files.PathOf("none"), "--timeout", "1s"];

        Assert.StartsWith("checkpoint: warning: 1MB is taken as 1 MiB", (await Cli.CliRun.OfAsync(put)).Error, StringComparison.Ordinal);
        Assert.StartsWith("{", (await Cli.CliRun.OfAsync([.. put, "--json"])).Error, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "The command line takes the durations of a file")]
    [InlineData("3 seconds", 3_000_000_000)]
    [InlineData("1.5 ms", 1_500_000)]
    [InlineData("1 day", 86_400_000_000_000)]
    public void Durations(string text, long nanoseconds) => Assert.Equal((true, nanoseconds), (DurationText.TryParse(text, out var read, out _), read));

    private static CheckpointHostOptions ReadHost(string section)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes($$"""{ "CheckpointHost": {{section}} }""")));
        builder.AddCheckpointHost();
        using var application = builder.Build();
        return application.Services.GetRequiredService<IOptions<CheckpointHostOptions>>().Value;
    }

    private static CheckpointClientOptions Read(string section, string variable = "Other")
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes($$"""{ "Checkpoint": {{section}} }""")))
            .AddInMemoryCollection([KeyValuePair.Create<string, string?>(variable, "127.0.0.1:2")]);
        builder.AddCheckpointClient();
        using var application = builder.Build();
        return application.Services.GetRequiredService<IOptions<CheckpointClientOptions>>().Value;
    }
}

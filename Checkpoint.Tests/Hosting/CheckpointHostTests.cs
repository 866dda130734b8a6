using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Checkpoint.Client;
using Checkpoint.Hosting;
using Checkpoint.Protocol;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Checkpoint.Tests.Hosting;

/// <summary>A host inside an application, which is this test's process.</summary>
[Trait("Category", "Long")]
public sealed class CheckpointHostTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private static readonly CheckpointName Name = new("safCkpt=inside");

    private static readonly SectionId Section = new("section");

    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-hosts-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact(DisplayName = "An application has a host inside and its client uses it: both as the page of the package says; it says how it is, and leaves with the application")]
    public async Task Application_with_a_host()
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["CheckpointHost:NodeName"] = "inside",
            ["CheckpointHost:DataDirectory"] = _directory,
            ["Checkpoint:Transport"] = "Socket",
            ["Checkpoint:SocketPath"] = Path.Combine(_directory, "checkpoint.sock"),
        });
        var log = new Lines();
        builder.Logging.AddProvider(log);
        builder.AddCheckpointHost();
        builder.AddCheckpointClient();
        builder.Services.AddHealthChecks().AddCheckpointHost().AddCheckpointHostLiveness();
        using var application = builder.Build();
        await application.StartAsync();

        var health = await application.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal(HealthStatus.Healthy, health.Status);
        Assert.Contains(log.All, line => line.Contains("ready node=inside", StringComparison.Ordinal));

        await using (var checkpoint = await application.Services.GetRequiredService<ICheckpointClient>().OpenOrCreateAsync(Name))
            await checkpoint.SetAsync(Section, new byte[] { 7 });

        await application.StopAsync();
        health = await application.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal((HealthStatus.Unhealthy, "it has left"), (health.Status, health.Entries["checkpoint-host"].Description));
        Assert.Equal(HealthStatus.Healthy, health.Entries["checkpoint-host-liveness"].Status);
    }

    [Fact(DisplayName = "What is wrong with the options is said at once, by every key")]
    public async Task Wrong_options()
    {
        var fault = await Assert.ThrowsAsync<CheckpointHostException>(() =>
            CheckpointHost.StartAsync(new() { NodeName = "two words", Hostname = "192.0.2.1", Port = 4711, Hocon = "checkpoint.startup-timout = 3s" }));

        Assert.Contains("node-name = two words", fault.Message, StringComparison.Ordinal);
        Assert.Contains("needs mutual TLS", fault.Message, StringComparison.Ordinal);
        Assert.Contains("did you mean", fault.Message, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "A port in use fails the start with its name, and a host that has ended may be disposed of again")]
    [InlineData("checkpoint.link.port", "checkpoint.link.port = {0} cannot be opened")]
    [InlineData("akka.remote.checkpoint-tcp.port", "cannot start remoting")]
    public async Task Port_in_use(string key, string message)
    {
        using var taken = new Socket(SocketType.Stream, ProtocolType.Tcp);
        taken.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        taken.Listen();
        var port = ((IPEndPoint)taken.LocalEndPoint!).Port;

        var options = new CheckpointHostOptions { IsTemporary = true, Hocon = $"{key} = {port}" };
        var fault = await Assert.ThrowsAsync<CheckpointHostException>(() => CheckpointHost.StartAsync(options).WaitAsync(Patience));
        Assert.Contains(string.Format(CultureInfo.InvariantCulture, message, port), fault.Message, StringComparison.Ordinal);

        var host = await CheckpointHost.StartAsync();
        await host.DisposeAsync();
        await host.DisposeAsync();
        Assert.Equal("it has left", host.WhyNotReady());
    }

    [Fact(DisplayName = "Two hosts form a cluster; one that the other has left out starts again by itself and has everything, and one that leaves loses nothing")]
    [Trait("Runs", "Alone")]
    public async Task Starts_again()
    {
        var ports = LoopbackPorts.Free(2);
        var log = new Lines();
        using var loggers = new LoggerFactory([log]);
        await using var first = await CheckpointHost.StartAsync(Options(0), loggers);
        await using var second = await CheckpointHost.StartAsync(Options(1), loggers);
        await using (var client = await CheckpointClient.ConnectAsync(first.ClientOptions))
        await using (var checkpoint = await client.OpenOrCreateAsync(Name))
            await checkpoint.SetAsync(Section, new byte[] { 7 });

        // Neither hears the other in time. The journal decides which of them stays.
        var faults = Path.Combine(_directory, "1", "faults.conf");
        File.WriteAllText(faults, "stall = 5s");
        second.Reload();
        await log.HasAsync("another start follows");
        File.Delete(faults);
        second.Reload();
        await log.HasAsync("ready node=", count: 3);

        await first.DisposeAsync();
        await using var after = await CheckpointClient.ConnectAsync(second.ClientOptions);
        await using var found = await after.OpenAsync(Name);
        Assert.Equal(new byte[] { 7 }, (await found.ReadAsync(Section)).ToArray());

        CheckpointHostOptions Options(int number) => new()
        {
            NodeName = string.Create(CultureInfo.InvariantCulture, $"node{number}"),
            Port = ports[number],
            Seeds = [.. ports.Select(port => string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{port}"))],
            DataDirectory = Path.Combine(_directory, number.ToString(CultureInfo.InvariantCulture)),
            Hocon = $$"""
                checkpoint {
                  journal.file = "{{_directory}}/journal.db"
                  secret-file = "{{_directory}}/secret"
                  faults.enabled = on
                }
                """,
        };
    }

    /// <summary>What the hosts have logged.</summary>
    internal sealed class Lines : ILoggerProvider, ILogger
    {
        private readonly ConcurrentQueue<string> _lines = new();
        private readonly ConcurrentBag<(string Text, int Count, TaskCompletionSource Found)> _wanted = [];

        public IEnumerable<string> All => _lines;

        public async Task HasAsync(string text, int count = 1)
        {
            var found = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _wanted.Add((text, count, found));
            Look();
            try
            {
                await found.Task.WaitAsync(Patience);
            }
            catch (TimeoutException)
            {
                Assert.Fail($"no line says '{text}':\n{string.Join('\n', _lines)}");
            }
        }

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            _lines.Enqueue(formatter(state, exception));
            Look();
        }

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

        public void Dispose()
        {
            // Lines are read after the application's end.
        }

        private void Look()
        {
            foreach (var (text, count, found) in _wanted)
                if (_lines.Count(line => line.Contains(text, StringComparison.Ordinal)) >= count)
                    found.TrySetResult();
        }
    }
}

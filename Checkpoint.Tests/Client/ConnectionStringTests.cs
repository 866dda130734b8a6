using Checkpoint.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Checkpoint.Tests.Client;

public sealed class ConnectionStringTests
{
    [Theory(DisplayName = "A connection string has contact points and options, in any case and spacing")]
    [InlineData(@"a:1,[::1]:2;SecretFile=C:\my keys\secret;CallTimeout=2s;Tls.Certificate=c.pem;Tls.Password=""x;y""")]
    [InlineData(" contactpoints = a:1, [::1]:2 ;\r\n secretfile = C:\\my keys\\secret; CallTimeout=00:00:02; TLS:Certificate=c.pem; tls:password='x;y';")]
    public void Read(string text)
    {
        var options = CheckpointClientOptions.Parse(text);

        Assert.Equal(["a:1", "[::1]:2"], options.ContactPoints);
        Assert.Equal((@"C:\my keys\secret", 2d, "c.pem", "x;y"), (options.SecretFile, options.CallTimeout.TotalSeconds, options.Tls!.Certificate, options.Tls.Password));
    }

    [Theory(DisplayName = "A wrong connection string is refused with its cause, and without its password")]
    [InlineData("a:1;SecretFil=s", "did you mean SecretFile")]
    [InlineData("a:1;Ssl:Password=hunter2", "no such option")]
    [InlineData("a:1;Tls.Password=a;hunter2;SecretFile=s", "in quotes")]
    [InlineData("a:1;Tls.Password='hunter2", "Write it as")]
    [InlineData("localhost", "Write it as")]
    public async Task Refused(string text, string cause)
    {
        var message = (await Assert.ThrowsAsync<FormatException>(async () => await CheckpointClient.ConnectAsync(text))).Message;

        Assert.Contains(cause, message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", message, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "ConnectionStrings:checkpoint overrides the section; a database's string of that name is left alone if the section names the hosts")]
    public void Configured()
    {
        Assert.Equal(["localhost:2"], OptionsOf("localhost:1", "localhost:2").ContactPoints);
        Assert.Equal(["localhost:1"], OptionsOf("localhost:1", "Host=db;Database=checkpoint").ContactPoints);
        Assert.Contains("names no host", Assert.Throws<OptionsValidationException>(() => OptionsOf("", "Host=db")).Message, StringComparison.Ordinal);
    }

    private static CheckpointClientOptions OptionsOf(string contactPoints, string connectionString)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(
            new() { Args = ["--Checkpoint:ContactPoints", contactPoints, "--ConnectionStrings:checkpoint", connectionString] });
        builder.AddCheckpointClient();
        using var application = builder.Build();
        return application.Services.GetRequiredService<IOptions<CheckpointClientOptions>>().Value;
    }
}

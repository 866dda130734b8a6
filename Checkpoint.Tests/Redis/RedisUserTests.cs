using Checkpoint.Protocol;
using Checkpoint.Tests.Cli;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

public sealed class RedisUserTests : IDisposable
{
    private const string Password = RedisCluster.Password;

    private readonly FakeRedisCluster _cluster = new();

    public void Dispose() => _cluster.Dispose();

    [Fact(DisplayName = "Before a login nothing but a login works, and requests are small")]
    public async Task Without_login()
    {
        using var client = await RespClient.ConnectAsync(_cluster.Ports[0]);

        foreach (var command in "GET a; PING; HELLO 3; SELECT 0; EVAL return 0; SENTINEL masters; MULTI; INFO".Split("; "))
            Assert.StartsWith("-NOAUTH ", await client.SayAsync(command));
        Assert.StartsWith("-LIMIT Protocol error", await client.SayAsync($"AUTH {new string('x', 100_000)}"));
    }

    [Fact(DisplayName = "A user neither reads nor changes another's checkpoint or scripts, by command, transaction or script")]
    public async Task Isolation()
    {
        await _cluster.SetUserAsync("shop", Password, "write:shop's own");
        using RespClient owner = await _cluster.ConnectAsync(), other = await _cluster.ConnectAsync();
        await owner.SayAsync("SELECT 1; SET private mine");
        var hash = (await owner.CallAsync("SCRIPT", "LOAD", "return 'private'")).Text;

        Assert.Equal(
            "+OK; +OK; $(nil); *[$0, *[]]; +OK", await other.SayAsync($"SELECT 1; AUTH shop {Password}; GET private; SCAN 0; FLUSHDB"));
        foreach (var commands in new[] { "SELECT 1", "SELECT -1", "SELECT one", "EVAL redis.call('select',1) 0", "MULTI; SELECT 1; EXEC" })
            Assert.Contains("-ERR ", await other.SayAsync(commands));
        Assert.Equal(":0", await other.SayAsync("EVAL return(redis.call('del','private')) 0"));
        Assert.StartsWith("-NOSCRIPT", await other.SayAsync($"EVALSHA {hash} 0"));
        Assert.Equal("$mine", await owner.SayAsync("GETDEL private"));
    }

    [Fact(DisplayName = "A reader reads, and changes nothing by command, transaction or script")]
    public async Task Reader()
    {
        await _cluster.SetUserAsync("reader", Password, "read:zero", "read:absent");
        using RespClient writer = await _cluster.ConnectAsync(), reader = await _cluster.ConnectAsync(user: "reader");
        await writer.SayAsync("SET shared 1");

        foreach (var commands in new[] { "GETEX shared PX 1", "FLUSHDB", "MULTI; DEL shared; EXEC", "EVAL redis.call('del','shared') 0" })
            Assert.Contains("-NOPERM ", await reader.SayAsync(commands));

        Assert.Equal("$1; $1", await reader.SayAsync("GET shared; EVAL return(redis.call('get','shared')) 0"));
        Assert.StartsWith("+OK; -ERR absent does not exist", await reader.SayAsync("SELECT 1; GET a"));
    }

    [Fact(DisplayName = "A new password or a removal ends the user's connections, and a broken file changes nothing")]
    public async Task Changes()
    {
        await _cluster.SetUserAsync("passing", Password, "read:zero");
        using RespClient stays = await _cluster.ConnectAsync(), first = await _cluster.ConnectAsync(user: "passing");
        await _cluster.SetUserAsync("passing", "another-password");
        await _cluster.AdvanceUntilAsync(first.ExpectEndAsync());
        using var second = await RespClient.ConnectAsync(_cluster.Ports[0], "passing", "another-password");
        Assert.Equal("passing removed\n", (await CliRun.OfAsync("users", "remove", _cluster.Users, "passing")).Out);
        await _cluster.AdvanceUntilAsync(second.ExpectEndAsync());

        await File.AppendAllTextAsync(_cluster.Users, "typo plain-password write:zero\n");
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(1));
        var warning = await _cluster.Hosts[0].NextWarningAsync();
        Assert.Contains("users stay as they were", warning);
        Assert.Equal("+OK", await stays.SayAsync($"AUTH {Password}"));
        Assert.DoesNotContain("plain-password", warning);
    }

    [Fact(DisplayName = "The cluster's secret is no password, even if the file says so")]
    public async Task Secret()
    {
        var secret = FakeRedisHost.Secret;
        await _cluster.SetUserAsync("careless", secret, "read:zero");
        using var client = await RespClient.ConnectAsync(_cluster.Ports[0]);

        Assert.Matches("^-WRONGPASS .*; -WRONGPASS ", await client.SayAsync($"AUTH careless {secret}; AUTH {secret}"));
    }

    [Fact(DisplayName = "Five failed logins end a connection; many are slowed down and logged, and the right password still gets in")]
    public async Task Guessing()
    {
        await _cluster.SetUserAsync("guessed", Password, "read:zero");
        for (var connection = 0; connection < 4; connection++)
        {
            using var client = await RespClient.ConnectAsync(_cluster.Ports[0]);
            Assert.Matches("^(-WRONGPASS [^;]*(; )?){5}$", await client.SayAsync(string.Join("; ", Enumerable.Repeat("AUTH guessed wrong", 5))));
            await client.ExpectEndAsync();
        }

        (await _cluster.ConnectAsync(user: "guessed")).Dispose();
        using var slowed = await RespClient.ConnectAsync(_cluster.Ports[0]);
        var refusal = slowed.SayAsync("AUTH guessed wrong");

        Assert.Contains("of the user guessed from 127.0.0.1", await _cluster.Hosts[0].WarningWithAsync("slowed down"));
        (await _cluster.ConnectAsync(user: "guessed")).Dispose();
        Assert.False(refusal.IsCompleted);
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(1));
        Assert.StartsWith("-WRONGPASS ", await refusal);
    }

    [Fact(DisplayName = "During a change both passwords work, and its end closes only the connections of the old one")]
    public async Task Two_passwords()
    {
        using var old = await _cluster.ConnectAsync();

        var begun = await CliRun.OfAsync("users", "set", _cluster.Users, "default", "--new-password", "--keep-old-password");

        Assert.Contains("(the old password works too)", begun.Out);
        using var renewed = await RespClient.ConnectAsync(_cluster.Ports[0], begun.Out.Split()[^2]);
        (await _cluster.ConnectAsync()).Dispose();
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(7));
        Assert.Equal("+PONG", await old.SayAsync("PING"));

        await CliRun.OfAsync("users", "set", _cluster.Users, "default", "--drop-old-password");

        await _cluster.AdvanceUntilAsync(old.ExpectEndAsync());
        Assert.StartsWith("+PONG; -WRONGPASS", await renewed.SayAsync($"PING; AUTH {Password}"));
    }

    [Theory(DisplayName = "A file that is cut short during a copy removes no user, right or limit")]
    [InlineData("default")]
    [InlineData(" write:one")]
    [InlineData("ne\n")]
    [InlineData("limit:")]
    [InlineData(" cache")]
    [Trait("Category", "Long")]
    public async Task Cut_short(string cutBefore)
    {
        await _cluster.LimitAsync("zero", "1MiB", "--cache");
        using var client = await _cluster.ConnectAsync();
        var whole = await File.ReadAllTextAsync(_cluster.Users);

        await File.WriteAllTextAsync(_cluster.Users, whole[..whole.IndexOf(cutBefore, StringComparison.Ordinal)]);
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(3));

        using var meanwhile = await _cluster.ConnectAsync();
        Assert.Equal("*[$maxmemory-policy, $allkeys-lrm]; +OK", await meanwhile.SayAsync("CONFIG GET maxmemory-policy; SELECT 1"));
        await File.WriteAllTextAsync(_cluster.Users, whole);
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(7));
        Assert.Equal("+PONG", await client.SayAsync("PING"));
    }

    [Fact(DisplayName = "A host accepts a right that looks like a list, as release 0.4 did, and warns of it with its line")]
    public async Task Ambiguous_right()
    {
        await _cluster.SetUserAsync("ais", Password, "write:safCkpt=a,safApp=b");
        await CliRun.OfAsync(["users", "set", _cluster.Users, "two", "write:a,read:b", "--password-stdin", "--force"], Password, CancellationToken.None);

        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(7));

        Assert.Contains("line 3: 'write:a,read:b' is one right", await _cluster.Hosts[0].NextWarningAsync());
        (await _cluster.ConnectAsync(user: "two")).Dispose();
    }

    [Theory(DisplayName = "A right with quotes or an invisible character keeps its meaning, and the host and users list warn of each")]
    [InlineData("write:\"sessions\"", "quotation mark")]
    [InlineData("write:'sessions'", "quotation mark")]
    [InlineData("write:\u201csessions\u201d", "quotation mark")]
    [InlineData("write:sessions\u00a0", "U+00A0")]
    [InlineData("write:a\u00a0read:b", "U+00A0")]
    [InlineData("write:\u200bsessions", "U+200B")]
    [InlineData("write:sessions\ufffd", "U+FFFD")]
    [InlineData("write:sessions%20", "space")]
    [InlineData("write:sessions;", "semicolon")]
    public async Task Misleading_right(string right, string cause)
    {
        var hash = UsersFile.Read(_cluster.Users).Users[0].PasswordHash;
        await File.AppendAllTextAsync(_cluster.Users, $"pasted {hash} write:safCkpt=caf\u00e9%20d'or {right} {right}\n");

        var listed = await CliRun.OfAsync("users", "list", _cluster.Users);

        Assert.Equal(2, listed.Error.Split('\n').Count(line => line.Contains("line 2: ") && line.Contains(cause)));
        Assert.Equal(Uri.UnescapeDataString(right), $"{UsersFile.Read(_cluster.Users).Users[1].Grants[1]}");
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(7));
        Assert.Contains(cause, await _cluster.Hosts[0].NextWarningAsync());
    }

    [Theory(DisplayName = "users set refuses the service's own checkpoints and malformed input, and leaves the file alone")]
    [InlineData("x read:safCkpt=checkpoint-active", "belongs to the service")]
    [InlineData("x write:safCkpt=checkpoint-journal", "belongs to the service")]
    [InlineData("x zero", "read:CHECKPOINT or write:CHECKPOINT")]
    [InlineData("x", "1 to 64 checkpoints")]
    [InlineData("#x read:zero", "a user's name")]
    [InlineData("x read:zero --password-stdin", "12 to 64 bytes")]
    [InlineData("x write:a,read:b", "is one right")]
    [InlineData("x write:a,b", "is one right")]
    [InlineData("x write:a;read:b", "is one right")]
    [InlineData("x write:\"sessions\"", "quotation mark")]
    [InlineData("x write:sessions\u00a0", "U+00A0")]
    [InlineData("x\u00a0 write:sessions", "a user's name")]
    [InlineData("default --keep-old-password", "needs --new-password")]
    [InlineData("x read:zero --new-password --keep-old-password --force", "there is no old password")]
    public async Task Refused(string arguments, string error)
    {
        var before = await File.ReadAllTextAsync(_cluster.Users);

        var run = await CliRun.OfAsync(["users", "set", _cluster.Users, .. arguments.Split(' ')]);

        Assert.Contains(error, run.Error);
        Assert.Equal((2, before), (run.ExitCode, await File.ReadAllTextAsync(_cluster.Users)));
    }

    [Fact(DisplayName = "A new user gets a random password, of which the file has only a hash")]
    public async Task Made_password()
    {
        var password = (await CliRun.OfAsync("users", "set", _cluster.Users, "made", "read:one")).Out.Split()[^2];

        (await RespClient.ConnectAsync(_cluster.Ports[0], "made", password)).Dispose();
        Assert.DoesNotContain(password, await File.ReadAllTextAsync(_cluster.Users));
        Assert.Contains("made  0=read:one\n", (await CliRun.OfAsync("users", "list", _cluster.Users)).Out);
    }
}

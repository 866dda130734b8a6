using System.Text;
using Checkpoint.Cli;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cli;

namespace Checkpoint.Tests.Inputs;

/// <summary>The file that <c>users set --password-stdin</c> and the container's entry point read.</summary>
public sealed class PasswordInputTests : IDisposable
{
    private const string Password = "größe of the horse";

    private readonly Scratch _files = new();

    private string Users => _files.PathOf("users");

    public void Dispose() => _files.Dispose();

    [Theory(DisplayName = "A line end and a byte order mark are no part of the password")]
    [InlineData("CRLF")]
    [InlineData("no last line end")]
    [InlineData("UTF-8 with a mark")]
    [InlineData("UTF-16")]
    [InlineData("UTF-32")]
    public Task Editor(string way) => SetsAsync(Editors.Save(way, $"{Password}\n"), Encoding.UTF8.GetBytes(Password));

    [Fact(DisplayName = "Bytes that are not UTF-8 stay as they are, as in Redis")]
    public Task Bytes() => SetsAsync(Encoding.Latin1.GetBytes(Password), Encoding.Latin1.GetBytes(Password));

    [Theory(DisplayName = "A password with an invisible character at an end is refused, because some clients would send it and some not")]
    [InlineData($"{Password} \n", "U+0020")]
    [InlineData($"{Password}\t\r\n", "U+0009")]
    [InlineData($" {Password}", "U+0020")]
    [InlineData($"{Password}\u00A0", "U+00A0")]
    [InlineData($"{Password}\u200B", "U+200B")]
    [InlineData($"{Password}\u001A", "U+001A")]
    [InlineData($"\uFEFF\uFEFF{Password}", "U+FEFF")]
    public Task Invisible(string text, string cause) => RefusesAsync(Encoding.UTF8.GetBytes(text), cause);

    [Fact(DisplayName = "UTF-16 without a mark is refused for its encoding")]
    public Task Unmarked() => RefusesAsync(Encoding.Unicode.GetBytes(Password), "UTF-8");

    [Fact(DisplayName = "A second line is noticed after any number of empty ones")]
    public Task Second_line() => RefusesAsync(Encoding.UTF8.GetBytes($"{Password}{new string('\n', 200)}more"), "one line");

    private async Task SetsAsync(byte[] input, byte[] password)
    {
        var run = await SetAsync(input);

        Assert.Equal((ExitCode.Ok, ""), (run.ExitCode, run.Error));
        Assert.True(RedisUser.IsHashOf(Assert.Single(UsersFile.Read(Users).Users).PasswordHash, password));
    }

    private async Task RefusesAsync(byte[] input, string cause)
    {
        var run = await SetAsync(input);

        Assert.Equal(ExitCode.Usage, run.ExitCode);
        Assert.Contains(cause, run.Error, StringComparison.Ordinal);
        Assert.False(File.Exists(Users));
    }

    private Task<CliRun> SetAsync(byte[] input) =>
        CliRun.OfAsync(["users", "set", Users, "shop", "write:shop", "--password-stdin"], input, CancellationToken.None);
}

using System.Security.Cryptography;
using System.Xml.Linq;
using Checkpoint.Tests.Inputs;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Native;

public sealed class ConformanceReportTests : IDisposable
{
    private readonly Scratch _files = new();

    public void Dispose() => _files.Dispose();

    [Fact(DisplayName = "Both reports have the library, its checksum, the areas, and what each failure expected and saw")]
    public async Task Reports()
    {
        var library = _files.PathOf("<script>&\"ö\u0001.so");
        Assert.Equal("", (await RunAsync("gcc", "-shared", "-fPIC", Repository.PathOf("Checkpoint.Native/kit/selftest/not_supported.c"), "-o", library)).Error);
        var sum = Convert.ToHexStringLower(SHA256.HashData(await File.ReadAllBytesAsync(library)));

        var run = await KitAsync(
            "--lib", library, "--filter", "INI-01", "--filter", "ACT-11", "--filter", "ABI-01", "--junit", _files.PathOf("r.xml"), "--html", _files.PathOf("r.html"));

        Assert.Equal(1, run.ExitCode);
        var junit = XElement.Load(_files.PathOf("r.xml"));
        Assert.Equal(("3", "1"), (junit.Attribute("tests")!.Value, junit.Attribute("failures")!.Value));
        Assert.Equal(["INI Initialize", "ACT Active replica", "ABI Binary interface"], Values("testsuite", "name"));
        Assert.Equal(["expected: OK; seen: NOT_SUPPORTED"], Values("failure", "message"));
        Assert.Equal(["needs three nodes, and --nodes is not given"], Values("skipped", "message"));
        Assert.Contains(sum, Values("property", "value"));
        Assert.Contains(_files.PathOf("<script>&\"ö\\x01.so"), Values("property", "value"));
        var html = await File.ReadAllTextAsync(_files.PathOf("r.html"));
        Assert.All([sum, "ACT Active replica", "Expected:</b> OK", "Seen:</b> NOT_SUPPORTED"], text => Assert.Contains(text, html, StringComparison.Ordinal));
        Assert.DoesNotContain("<script", html, StringComparison.Ordinal);

        IEnumerable<string> Values(string element, string attribute) => junit.Descendants(element).Select(one => one.Attribute(attribute)!.Value);
    }

    [Theory(DisplayName = "A file that the kit cannot use is refused before any case runs")]
    [InlineData("--html", null, "cannot write")]
    [InlineData("--nodes", null, "No such file")]
    [InlineData("--nodes", "node_start() { :; }", "no function node_run")]
    [InlineData("--nodes", "node_start() { :; }; node_run() { :; }; node_cut() { :; }", "no function node_heal")]
    [InlineData("--nodes", "node_run() { :; }\r\n", "CRLF")]
    [InlineData("--nodes", "node_run() {", "syntax error")]
    public async Task Refused(string option, string? text, string cause)
    {
        var run = await KitAsync("--lib", NativeBuild.OpenSaf, option, text is null ? _files.PathOf("no/file") : _files.Write("nodes", text));

        Assert.Equal((2, ""), (run.ExitCode, run.Out));
        Assert.Contains(cause, run.Error, StringComparison.Ordinal);
    }

    private Task<NativeRun> KitAsync(params string[] arguments) => RunAsync(NativeBuild.PathOf("conformance"), arguments);

    private Task<NativeRun> RunAsync(string program, params string[] arguments) =>
        NativeRun.OfAsync(program, arguments, _files.PathOf("none"), HostUnderTest.Patience, ("LC_ALL", "C"));
}

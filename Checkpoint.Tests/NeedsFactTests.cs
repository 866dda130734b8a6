using System.Reflection;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests;

public sealed class NeedsFactTests
{
    [Fact(DisplayName = "A fact is skipped for what the machine lacks, and names a package only if installing it is enough")]
    public void Skips()
    {
        Assert.Null(new NeedsFactAttribute("sh").Skip);
        Assert.Equal("needs the Debian package no-such-program", new NeedsFactAttribute("sh", "no-such-program").Skip);
        Assert.Equal(
            Environment.IsPrivilegedProcess ? "needs the Debian package no-such-program" : "needs root",
            new NeedsFactAttribute(NeedsFactAttribute.Root, "no-such-program").Skip);
    }

    [Fact(DisplayName = "A running test is stopped for what the machine lacks")]
    public void Requires()
    {
        var unmet = Assert.Throws<UnmetNeedException>(() => Needs.Require("sh", "no-such-program"));

        Assert.Equal("needs the Debian package no-such-program", unmet.Message);
    }

    [Fact(DisplayName = "test.sh installs each package that a fact needs, unless every Debian has it")]
    public void Installed()
    {
        var installed = File.ReadLines(Repository.PathOf("test.sh"))
            .Select(line => line.Split(["install_packages", "install_server"], StringSplitOptions.None))
            .SelectMany(parts => parts.Skip(1).SelectMany(arguments => arguments.Split('"')[^1].Split(' ')));

        var needed = typeof(NeedsFactTests).Assembly.GetTypes()
            .SelectMany(type => type.GetMethods())
            .SelectMany(method => method.GetCustomAttributes<NeedsFactAttribute>())
            .SelectMany(fact => fact.Needed)
            .Select(Needs.PackageOf)
            .OfType<string>()
            .ToHashSet();

        Assert.Contains("redis-server", needed);
        Assert.Empty(needed.Except(installed).Except(["coreutils", "util-linux"]));
    }
}

using Checkpoint.Host.Configuration;
using Checkpoint.Protocol;
using Checkpoint.Tests.Host.Configuration;

namespace Checkpoint.Tests.Stores;

/// <summary>The patterns of <c>checkpoint.store</c>, as users write them.</summary>
public sealed class LevelPatternTests
{
    [Theory(DisplayName = "A pattern in another syntax is refused in each list, with its cause")]
    [InlineData("orders, ledger", "',' does not separate")]
    [InlineData("orders,ledger", "',' does not separate")]
    [InlineData("*-orders,*-ledger", "',' does not separate")]
    [InlineData("safCkpt=orders,safCkpt=ledger", "',' does not separate")]
    [InlineData("orders;ledger", "';' does not separate")]
    [InlineData("ledger-.*", "'.*' has no special meaning")]
    [InlineData(".*", "'.*' has no special meaning")]
    [InlineData("ledger.+", "'.+' has no special meaning")]
    [InlineData("^ledger*", "'^' has no special meaning")]
    [InlineData("*ledger$", "'$' has no special meaning")]
    [InlineData("orders|ledger", "'|' has no special meaning")]
    [InlineData(@"ledger-\d", @"'\d' has no special meaning")]
    [InlineData("ledger-[0-9]", "'[0-9]' has no special meaning")]
    [InlineData("{orders,ledger}", "'{orders,ledger}' has no special meaning")]
    [InlineData("'orders'", "single quotes")]
    public void Refused(string pattern, string cause) => Assert.All((string[])["fsync", "background", "memory"], list =>
    {
        var fault = Assert.Single(NodeText.FaultsOf(() => Load(list, pattern)));

        Assert.StartsWith($"checkpoint.store.{list} has the pattern \"{pattern}\"", fault, StringComparison.Ordinal);
        Assert.Contains(cause, fault, StringComparison.Ordinal);
    });

    [Theory(DisplayName = "A pattern that can match a usual name is accepted, and a backslash admits any other name")]
    [InlineData("orders.*", "orders.eu")]
    [InlineData(" orders ", "orders")]
    [InlineData("*.*", "orders.eu")]
    [InlineData("orders,safApp=shop", "safCkpt=orders,safApp=shop")]
    [InlineData("*,app=shop", "safCkpt=orders,app=shop")]
    [InlineData("orders,*", "safCkpt=orders,safApp=shop")]
    [InlineData("open orders (eu)", "open orders (eu)")]
    [InlineData("{eu}:*", "{eu}:orders")]
    [InlineData(@"orders\, ledger", "orders, ledger")]
    [InlineData(@"ledger-\.*", "ledger-.old")]
    [InlineData(@"slot\[?]", "slot[1]")]
    public void Accepted(string pattern, string name) => Assert.Equal(SaveLevel.Fsync, Load("fsync", pattern).Node.Machine.Levels.Of(name));

    private static HostConfiguration Load(string list, string pattern) => HostConfiguration.Load(
        Tidy.Repository.PathOf("hocon/node1.conf"), [$"checkpoint.store.{list}=[\"sound\", {HoconText.Quoted(pattern)}]"], process: null);
}

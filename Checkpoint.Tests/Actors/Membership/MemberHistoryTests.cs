using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Actors.Views;

public sealed class MemberHistoryTests
{
    private static readonly HostId A = new("a:1", 1), B = new("b:1", 1);

    private readonly MemberHistory _history = new(A);

    public MemberHistoryTests() => _history.OnIntroduced(A, "a", "", 0);

    [Fact(DisplayName = "A view is reported once it serves and all its hosts are known")]
    public void Reported()
    {
        Adopt(1, A, B);
        _history.OnServing(1);
        Assert.Null(_history.Next(0));
        Assert.Equal([B], _history.UnknownHosts);
        _history.OnIntroduced(B, "b", "", 0);
        Assert.Equal(["a", "b"], _history.Next(0)!.Rows.Select(row => row.NodeName).Order());

        Adopt(2, A);
        _history.OnServing(1);
        Assert.Null(_history.Next(1));
        _history.OnServing(2);
        Assert.Equal(_history.Next(1)!.Self, Assert.Single(_history.Next(1)!.Rows).Id);
    }

    [Fact(DisplayName = "A tracker gets the last 64 views one by one")]
    public void Bounded()
    {
        for (var number = 1; number <= 100; number++)
        {
            _history.OnIntroduced(B, "b", "", 0);
            Adopt(number, number % 2 == 0 ? [A] : [A, B]);
            _history.OnServing(number);
        }

        Assert.Equal((37, 51, 100), (_history.Next(1)!.View, _history.Next(50)!.View, _history.Next(0)!.View));
    }

    [Fact(DisplayName = "A view with the same hosts wakes no tracker")]
    public void Unchanged()
    {
        Adopt(1, A);
        _history.OnServing(1);
        Adopt(2, A);
        _history.OnServing(2);

        Assert.Null(_history.Next(1));
    }

    private void Adopt(long number, params HostId[] hosts) => _history.OnAdopted(new(number, [.. hosts], [.. hosts.Select(_ => 1L)], [], [], A));
}

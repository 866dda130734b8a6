using Akka.Actor;

namespace Checkpoint.Host.Lifecycle;

/// <summary>
/// Leads orders to the actor system that runs now: a host that begins its start anew has one after the other. An order to leave is for the host, so it
/// holds for the next system as well; one that comes before the first system is carried out when it is there.
/// </summary>
public sealed class HostOrders
{
    private readonly Lock _gate = new();
    private (Action<string> Leave, Action Reload)? _system;
    private string? _leave;
    private bool _reload;
    private bool _isReloading;

    /// <summary>An order to leave has come.</summary>
    public bool IsLeaving
    {
        get
        {
            lock (_gate)
                return _leave is not null;
        }
    }

    /// <summary>From now on this system is meant.</summary>
    public void Lead(CoordinatedShutdown shutdown, Action reload) => Lead(why => _ = shutdown.Run(new HostEnds(why, ExitCode.Left)), reload);

    /// <summary>For a relay, which has no actor system.</summary>
    public void Lead(Action<string> leave, Action reload)
    {
        lock (_gate)
        {
            _system = (leave, reload);
            if (_reload)
                reload();
            _reload = false;
            if (_leave is { } why)
                Leave(why);
        }
    }

    /// <summary>The host hands over what it has and ends. A second order does not hurry it, the guard does.</summary>
    public void Leave(string why)
    {
        lock (_gate)
        {
            _leave ??= why;
            _system?.Leave(_leave);
        }
    }

    /// <summary>The configuration is read again. Orders that come meanwhile share one more reload, so that they cannot fill the thread pool.</summary>
    public void Reload()
    {
        lock (_gate)
        {
            _reload = true;
            if (_system is null || _isReloading)
                return;
            _isReloading = true;
        }

        while (TakeReload() is { } reload)
            reload();
    }

    private Action? TakeReload()
    {
        lock (_gate)
        {
            (_isReloading, _reload) = (_reload, false);
            return _isReloading ? _system?.Reload : null;
        }
    }
}

using System.Globalization;
using System.Net.Sockets;
using System.Text;

namespace Checkpoint.Host.Lifecycle;

/// <summary>
/// Tells the service manager that started this host how far it is: systemd's protocol (sd_notify), datagrams to the socket that it names in the environment.
/// </summary>
/// <param name="address">A path, or @ and a name that is no file.</param>
public sealed class ServiceManager(string address, TimeSpan? watchdog, IServiceState state, TimeProvider clock, Action<string> warn) : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan ExtendInterval = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private ITimer? _extensions;
    private ITimer? _beats;
    private bool _hasFailed;
    private bool _isReady;
    private bool _isStopping;

    /// <returns>Null when nobody wants to be told.</returns>
    /// <param name="variable">The environment.</param>
    /// <param name="warn">Told once when the manager cannot be reached.</param>
    public static ServiceManager? Of(Func<string, string?> variable, IServiceState state, TimeProvider clock, Action<string> warn)
    {
        if (variable("NOTIFY_SOCKET") is not ['/' or '@', _, ..] address)
            return null;
        var isOurs = variable("WATCHDOG_PID") is not { Length: > 0 } pid || pid == Environment.ProcessId.ToString(CultureInfo.InvariantCulture);
        var watchdog = isOurs && long.TryParse(variable("WATCHDOG_USEC"), NumberStyles.None, CultureInfo.InvariantCulture, out var microseconds) && microseconds > 0
            ? TimeSpan.FromMicroseconds(microseconds)
            : (TimeSpan?)null;
        var manager = new ServiceManager(address, watchdog, state, clock, warn);
        manager._extensions = clock.CreateTimer(_ => manager.ExtendStart(), null, ExtendInterval, ExtendInterval);
        return manager;
    }

    /// <summary>The host is ready. From now on the manager hears of it four times in its watchdog's time, so that an answer of the agent may be late.</summary>
    public void Ready()
    {
        Send($"READY=1\n{Status()}");
        _extensions?.Dispose();
        lock (_gate)
            _isReady = true;
        if (watchdog is { } time)
            _beats = clock.CreateTimer(_ => Beat(), null, time / 4, time / 4);
    }

    /// <summary>Runs a reload, and tells of its beginning and its end. Not while the host starts or leaves: the word for the end is that it is ready.</summary>
    public void Reload(Action reload)
    {
        var isTold = SendWhileReady("RELOADING=1");
        reload();
        if (isTold)
            SendWhileReady("READY=1");
    }

    public void Stopping(string why)
    {
        lock (_gate)
            _isStopping = true;
        Send($"STOPPING=1\nSTATUS=leaving: {OneLine(why)}");
    }

    public void Dispose()
    {
        _beats?.Dispose();
        _extensions?.Dispose();
    }

    /// <summary>Says what the start waits for. Waiting for stores and catching up are no failure, however long they take.</summary>
    private void ExtendStart()
    {
        if (_isStopping)
            return;
        Send(state.WaitsForOthers ? $"EXTEND_TIMEOUT_USEC={(long)(9 * ExtendInterval).TotalMicroseconds}\n{Status()}" : Status());
    }

    /// <summary>
    /// While its agent makes progress the host lives, even if it does not serve: one that waits for the others may be the last that has the content, and the manager
    /// kills whoever says nothing.
    /// </summary>
    private void Beat()
    {
        if (state.WhyNotLive() is null)
            Send($"WATCHDOG=1\n{Status()}");
    }

    private string Status() => $"STATUS={OneLine(state.WhyNotReady() is { } reason ? $"not ready: {reason}" : state.Summary())}";

    private static string OneLine(string text) => text.ReplaceLineEndings(" ");

    private bool SendWhileReady(string message)
    {
        lock (_gate)
        {
            if (!_isReady || _isStopping)
                return false;
            Send(message);
            return true;
        }
    }

    private void Send(string message)
    {
        try
        {
            lock (_gate)
            {
                using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified) { SendTimeout = (int)Patience.TotalMilliseconds };
                socket.Connect(new UnixDomainSocketEndPoint(address[0] == '@' ? $"\0{address[1..]}" : address));
                socket.Send(Encoding.UTF8.GetBytes(message));
            }
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            if (!_hasFailed)
                warn($"the service manager at NOTIFY_SOCKET={address} cannot be notified: {e.Message}");
            _hasFailed = true;
        }
    }
}

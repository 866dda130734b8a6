using System.Diagnostics;
using System.Runtime.InteropServices;
using Checkpoint.Protocol;

namespace Checkpoint.Simulation.Standbys;

/// <summary>What the tracker needs from the host next; see <c>enum tracker_request</c>.</summary>
internal enum TrackerRequest
{
    Nothing,
    Subscribe,
    Page,
    Probe,
    Report,
}

/// <summary>One element of a callback.</summary>
internal sealed record ToldChange(SectionId Id, long Offset, long Size, bool IsMerged);

/// <summary>The C library's own change tracker (Checkpoint.Native/src/tracking), so that the simulation checks the code that ships.</summary>
internal sealed unsafe partial class NativeTracker : SafeHandle
{
    private const string Library = "tracker";

    static NativeTracker()
    {
        var library = NativeLibrary.Load(Build());
        NativeLibrary.SetDllImportResolver(typeof(NativeTracker).Assembly, (name, _, _) => name == Library ? library : 0);
    }

    public NativeTracker()
        : base(0, ownsHandle: true) => SetHandle(Create());

    public override bool IsInvalid => handle == 0;

    public uint Cursor => CursorOf(this);

    public ulong ReadTicket => ReadTicketOf(this);

    public bool HasCallbacks => CallbacksDue(this) > 0;

    public TrackerRequest NextRequest() => (TrackerRequest)NextRequest(this);

    public void OnSubscribed(long position) => OnSubscribed(this, position);

    public void OnUnsubscribed() => OnUnsubscribed(this);

    public void OnReadable() => OnReadable(this);

    public void OnGap(long position) => OnGap(this, position);

    public void OnChanged(SessionProtocol.Changed changed) => Pass(changed, OnChanged);

    public void OnPage(SessionProtocol.Answer page) => Pass(page, OnPage);

    /// <summary>Tells the outcome of a read of one section, as the library's read does.</summary>
    public void OnRead(SectionId section, SessionProtocol.Answer answer, ulong ticket)
    {
        fixed (byte* bytes = section.Bytes.Span)
        {
            var id = new NativeId(bytes, (ushort)section.Length);
            if (answer.Status == AisStatus.Ok)
                OnRead(this, id, ticket);
            else if (answer.ErroneousIndex == 0)
                OnMissing(this, id, ticket);
            else
                OnFailedRead(this, id);
        }
    }

    /// <returns>The elements of the next callback; none if no callback is due.</returns>
    public IReadOnlyList<ToldChange> Take()
    {
        var buffer = new byte[1024];
        var length = Take(this, buffer, buffer.Length);
        if (length == 0)
            return [];
        var from = new WireReader(buffer.AsMemory(0, length));
        var isMerged = from.Bool();
        var changes = new ToldChange[from.U32()];
        for (var index = 0; index < changes.Length; index++)
            changes[index] = new(from.Section(), from.I64(), from.I64(), isMerged);
        return changes;
    }

    protected override bool ReleaseHandle()
    {
        Destroy(handle);
        return true;
    }

    /// <returns>The path of the shared library, which is built from the sources that lie above this program.</returns>
    private static string Build()
    {
        var root = new DirectoryInfo(AppContext.BaseDirectory);
        while (!Directory.Exists(Path.Combine(root.FullName, "Checkpoint.Native")))
            root = root.Parent ?? throw new DirectoryNotFoundException($"no folder above {AppContext.BaseDirectory} has Checkpoint.Native");
        var native = Path.Combine(root.FullName, "Checkpoint.Native");
        var build = Process.Run("bash", [Path.Combine(native, "build.sh"), "tracker"]);
        return build.ExitCode == 0
            ? Path.Combine(native, "build", "tracker", "libtracker.so")
            : throw new InvalidOperationException($"Checkpoint.Native/build.sh tracker ended with {build.ExitCode}");
    }

    private void Pass(SessionProtocol.IMessage message, Func<NativeTracker, byte[], int, int> take)
    {
        var bytes = SessionCodec.Encode(message);
        if (take(this, bytes, bytes.Length) == 0)
            throw new WireFormatException($"the C library cannot read {message}");
    }

    [LibraryImport(Library, EntryPoint = "simulated_create")]
    private static partial nint Create();

    [LibraryImport(Library, EntryPoint = "tracker_destroy")]
    private static partial void Destroy(nint tracker);

    [LibraryImport(Library, EntryPoint = "simulated_on_changed")]
    private static partial int OnChanged(NativeTracker tracker, byte[] message, int length);

    [LibraryImport(Library, EntryPoint = "simulated_on_page")]
    private static partial int OnPage(NativeTracker tracker, byte[] message, int length);

    [LibraryImport(Library, EntryPoint = "simulated_take")]
    private static partial int Take(NativeTracker tracker, [Out] byte[] buffer, int size);

    [LibraryImport(Library, EntryPoint = "tracker_next_request")]
    private static partial int NextRequest(NativeTracker tracker);

    [LibraryImport(Library, EntryPoint = "tracker_cursor")]
    private static partial uint CursorOf(NativeTracker tracker);

    [LibraryImport(Library, EntryPoint = "tracker_read_ticket")]
    private static partial ulong ReadTicketOf(NativeTracker tracker);

    [LibraryImport(Library, EntryPoint = "tracker_callbacks_due")]
    private static partial nuint CallbacksDue(NativeTracker tracker);

    [LibraryImport(Library, EntryPoint = "tracker_on_subscribed")]
    private static partial void OnSubscribed(NativeTracker tracker, long position);

    [LibraryImport(Library, EntryPoint = "tracker_on_unsubscribed")]
    private static partial void OnUnsubscribed(NativeTracker tracker);

    [LibraryImport(Library, EntryPoint = "tracker_on_readable")]
    private static partial void OnReadable(NativeTracker tracker);

    [LibraryImport(Library, EntryPoint = "tracker_on_gap")]
    private static partial void OnGap(NativeTracker tracker, long position);

    [LibraryImport(Library, EntryPoint = "tracker_on_read")]
    private static partial void OnRead(NativeTracker tracker, NativeId id, ulong ticket);

    [LibraryImport(Library, EntryPoint = "tracker_on_missing")]
    private static partial void OnMissing(NativeTracker tracker, NativeId id, ulong ticket);

    [LibraryImport(Library, EntryPoint = "tracker_on_failed_read")]
    private static partial void OnFailedRead(NativeTracker tracker, NativeId id);

    [StructLayout(LayoutKind.Sequential)]
    private readonly struct NativeId(byte* bytes, ushort length)
    {
        private readonly byte* _bytes = bytes;
        private readonly ushort _length = length;
    }
}

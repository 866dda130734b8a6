using System.Text;

namespace Checkpoint.Protocol;

/// <summary>
/// The checkpoint that says which program is the active one of each name: one ephemeral section a name. It belongs to the service, which keeps it as long as a
/// replica lives, since its sections are the leaders' claims. <see cref="FencingBase"/> says how fencing numbers rise from one life to the next.
/// </summary>
public static class ActiveNames
{
    /// <value>Bytes of UTF-8.</value>
    public const int NameMaxBytes = 200;

    /// <summary>Its name.</summary>
    public static readonly CheckpointName Checkpoint = new("safCkpt=checkpoint-active");

    /// <summary>4,096 names; a section says in text who is active.</summary>
    public static readonly CreationAttributes Attributes = new(CreationFlags.WriteAllReplicas, 4096 * 256, AisTime.End, 4096, 256, NameMaxBytes);

    /// <summary>An empty section whose last update says from when on fencing numbers count. It is no UTF-8, so no name has it.</summary>
    public static readonly SectionId Floor = new(new byte[] { 0xFF });

    /// <exception cref="ArgumentException">The name is empty or too long.</exception>
    public static SectionId SectionOf(string name)
    {
        var bytes = Encoding.UTF8.GetBytes(name);
        return bytes.Length is > 0 and <= NameMaxBytes
            ? new SectionId(bytes)
            : throw new ArgumentException($"a name of {bytes.Length} bytes; it has 1 to {NameMaxBytes}", nameof(name));
    }
}

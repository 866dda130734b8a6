using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Protocol;

/// <summary>The bytes of <see cref="NodeRedis"/>.</summary>
internal static class RedisReportCodec
{
    private const int UserMinBytes = 40;
    private const int DatabaseMinBytes = 45;

    public static void Write(WireWriter to, NodeRedis redis)
    {
        to.List(redis.Users, static (to, user) =>
        {
            to.Text(user.Name);
            to.I32(user.Connections);
            to.I64(user.BufferedBytes);
            to.I64(user.Commands);
            to.I64(user.Median);
            to.I64(user.P99);
        });
        to.List(redis.Databases, static (to, database) =>
        {
            to.Text(database.User);
            to.I32(database.Number);
            to.Text(database.Name);
            to.I32(database.Usage.Sections);
            to.I32(database.Usage.Expiring);
            to.I64(database.Usage.Bytes);
            to.I64(database.MaxBytes);
            to.Bool(database.IsCache);
            to.I64(database.Evicted);
        });
    }

    public static NodeRedis Read(ref WireReader from) => new(
        from.List(UserMinBytes, static (ref from) => new RedisUserRow(from.Text(), from.I32(), from.I64(), from.I64(), from.I64(), from.I64())),
        from.List(DatabaseMinBytes, static (ref from) => new RedisDatabaseRow(
            from.Text(), from.I32(), from.Text(), new(from.I32(), from.I32(), from.I64()), from.I64(), from.Bool(), from.I64())));

    /// <summary>An upper bound of the encoded size.</summary>
    public static long SizeOf(NodeRedis redis) => 16
        + redis.Users.Sum(user => UserMinBytes + (4L * user.Name.Length))
        + redis.Databases.Sum(database => DatabaseMinBytes + (4L * (database.User.Length + database.Name.Length)));
}

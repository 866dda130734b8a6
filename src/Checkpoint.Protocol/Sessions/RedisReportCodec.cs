using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Protocol;

/// <summary>The bytes of <see cref="NodeRedis"/> and <see cref="RedisRefusals"/>.</summary>
internal static class RedisReportCodec
{
    private const int UserMinBytes = 40;
    private const int DatabaseMinBytes = 45;
    private const int RefusalMinBytes = 28;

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

    public static void Write(WireWriter to, RedisRefusals refusals) => to.List(refusals.Rows, static (to, row) =>
    {
        to.Text(row.User);
        to.Text(row.Command);
        to.I64(row.Count);
        to.I64(row.LastTime);
        to.Text(row.LastReason);
    });

    public static RedisRefusals ReadRefusals(ref WireReader from) => new(
        from.List(RefusalMinBytes, static (ref from) => new RedisRefusalRow(from.Text(), from.Text(), from.I64(), from.I64(), from.Text())));

    /// <inheritdoc cref="SizeOf(NodeRedis)"/>
    public static long SizeOf(RedisRefusals refusals) =>
        8 + refusals.Rows.Sum(row => RefusalMinBytes + (4L * (row.User.Length + row.Command.Length + row.LastReason.Length)));
}

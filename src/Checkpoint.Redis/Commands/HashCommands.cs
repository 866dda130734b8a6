namespace Checkpoint.Redis;

internal static class HashCommands
{
    /// <summary>A hash is one section, so each command decodes all its fields.</summary>
    private const int FieldsMax = 65_536;

    public static Reply Get(Call call) => ValueOf(HashOf(call), call[2]);

    public static Reply GetMany(Call call)
    {
        var hash = HashOf(call);
        return new Reply.List([.. call.Arguments.Skip(2).Select(name => ValueOf(hash, name))]);
    }

    public static Reply GetAll(Call call)
    {
        var fields = HashOf(call).Fields;
        call.Keys.Charge(fields.Keys.Sum(name => name.Length + (2L * RequestParser.ArgumentOverhead)));
        return new Reply.Map([.. fields.SelectMany(field => (Reply[])[field.Key, new Reply.Bulk(field.Value)])]);
    }

    public static Reply Set(Call call)
    {
        if (call.Count % 2 != 0)
            throw ReplyException.Arity(call[0].Keyword());
        var hash = HashOf(call);
        var before = hash.Fields.Count;
        for (var index = 2; index < call.Count; index += 2)
            Put(hash, call[index], call[index + 1]);
        return hash.Fields.Count - before;
    }

    public static Reply SetMany(Call call)
    {
        Set(call);
        return Reply.Ok;
    }

    public static Reply Delete(Call call)
    {
        var hash = HashOf(call);
        var deleted = call.Arguments.Skip(2).Count(name => hash.Fields.Remove(name.Text()));
        if (deleted > 0)
            hash.SaveFields();
        return deleted;
    }

    public static Reply Add(Call call)
    {
        var (amount, hash) = (call[3].Integer(), HashOf(call));
        var old = hash.Fields.TryGetValue(call[2].Text(), out var value) ? value.Span.Integer("ERR hash value is not an integer") : 0;
        var sum = StringCommands.Sum(old, amount);
        Put(hash, call[2], Argument.Of(sum));
        return sum;
    }

    private static Key HashOf(Call call) => call.Keys.Read(call[1], KeyType.Hash);

    private static Reply ValueOf(Key hash, byte[] name) =>
        hash.Fields.TryGetValue(name.Text(), out var value) ? new Reply.Bulk(value) : Reply.Nil;

    private static void Put(Key hash, byte[] name, byte[] value)
    {
        hash.Fields[name.Text()] = value;
        if (hash.Fields.Count > FieldsMax)
            throw new LimitException($"a hash may have {FieldsMax} fields");
        hash.SaveFields();
    }
}

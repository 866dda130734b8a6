using System.Collections;
using System.Globalization;

namespace Checkpoint.Tests.Compatibility;

/// <summary>
/// Writes every field of a decoded journal row. The <c>*-rows.txt</c> fixtures are this text of what each release's own decoder read. Empty fields are
/// omitted, so a field that is added later changes nothing.
/// </summary>
/// <param name="HasNames">False: only the values, in the order of their declaration, so that internal names can change.</param>
internal sealed record RowText(bool HasNames)
{
    public string Of(object? value) => value switch
    {
        null => "",
        Guid guid => guid == Guid.Empty ? "" : guid.ToString("N"),
        Enum number => number.ToString("D"),
        IConvertible simple => simple.ToString(CultureInfo.InvariantCulture),
        _ when value.GetType().Name == "CheckpointName" => $"\"{value}\"",
        IDictionary pairs => List(pairs.Keys.Cast<object>().Select(key => $"{Of(key)}:{Of(pairs[key])}").Order(StringComparer.Ordinal), "[", "]"),
        IEnumerable items => List(items.Cast<object>().Select(Of), "[", "]"),
        _ => List(Fields(value), "(", ")"),
    };

    private IEnumerable<string> Fields(object value) => value.GetType().GetProperties()
        .Where(property => property.CanWrite)
        .OrderBy(property => HasNames ? property.Name : "", StringComparer.Ordinal)
        .ThenBy(property => property.MetadataToken)
        .Select(property => (property.Name, Text: Of(property.GetValue(value))))
        .Where(field => field.Text.Length > 0 && field is not (("IsLinuxHa", "False") or ("Protocol", "4"))) // Added later, and unset.
        .Select(field => !HasNames || field.Name == "Value" ? field.Text : $"{field.Name}={field.Text}");

    private static string List(IEnumerable<string> items, string open, string close) => string.Join(' ', items) is { Length: > 0 } text ? open + text + close : "";
}

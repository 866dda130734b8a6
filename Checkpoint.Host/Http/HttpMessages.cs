using System.Net;
using System.Text;
using System.Text.Json;
using System.Web;

namespace Checkpoint.Host.Http;

/// <summary>What is asked for: all that a page here needs of a request.</summary>
/// <param name="Path">Without its query.</param>
public sealed record HttpRequest(string Method, string Path)
{
    /// <value>What follows the question mark.</value>
    public string Query { get; init; } = "";

    /// <value>The header; several are joined by commas, and so equal no name.</value>
    public string? Host { get; init; }

    /// <value>The header, which a browser sends for a page from elsewhere.</value>
    public string? Origin { get; init; }

    /// <value>The address of this machine that was connected to.</value>
    public IPEndPoint? At { get; init; }

    /// <returns>Empty when the query has none of that name.</returns>
    public string Parameter(string name) => HttpUtility.ParseQueryString(Query)[name] ?? "";

    /// <param name="head">All before the empty line.</param>
    /// <returns>Null when it is no request of HTTP 1.</returns>
    public static HttpRequest? Parse(ReadOnlySpan<byte> head)
    {
        var lines = Encoding.Latin1.GetString(head).Split("\r\n");
        if (!Ascii.IsValid(lines[0]) || lines[0].Split(' ') is not [{ Length: > 0 } method, ['/', ..] target, "HTTP/1.0" or "HTTP/1.1"])
            return null;
        var parts = target.Split('?', 2);
        return new HttpRequest(method, parts[0]) { Query = parts.ElementAtOrDefault(1) ?? "", Host = Header("Host:"), Origin = Header("Origin:") };

        string? Header(string name) =>
            lines.Skip(1).Where(line => line.StartsWith(name, StringComparison.OrdinalIgnoreCase)).Select(line => line[name.Length..].Trim()).ToList() is [_, ..] values
                ? string.Join(", ", values)
                : null;
    }
}

/// <param name="Code">For example 200.</param>
/// <param name="SecurityPolicy">What a browser may do with it, as Content-Security-Policy has it: by default nothing but show it.</param>
public sealed record HttpAnswer(int Code, string Body, string ContentType = "text/plain; charset=utf-8", string SecurityPolicy = "default-src 'none'")
{
    /// <value>The other origin whose page may read it; null: none.</value>
    public string? ReadableBy { get; init; }

    public static HttpAnswer Json(object body) => new(200, JsonSerializer.Serialize(body, JsonSerializerOptions.Web), "application/json");

    /// <summary>The whole answer; the connection ends with it.</summary>
    /// <param name="withBody">False for HEAD.</param>
    public byte[] Encode(bool withBody)
    {
        var body = Encoding.UTF8.GetBytes(Body);
        var head = Encoding.ASCII.GetBytes(string.Concat(
            $"HTTP/1.1 {Code} {Reason}\r\nContent-Type: {ContentType}\r\nContent-Length: {body.Length}\r\n{(Code == 405 ? "Allow: GET, HEAD\r\n" : "")}",
            $"Content-Security-Policy: {SecurityPolicy}\r\nX-Content-Type-Options: nosniff\r\nReferrer-Policy: no-referrer\r\n",
            ReadableBy is null ? "" : $"Access-Control-Allow-Origin: {ReadableBy}\r\n",
            Code == 401 ? "WWW-Authenticate: Checkpoint-Proof\r\n" : "",
            "Cache-Control: no-store\r\nConnection: close\r\n\r\n"));
        return withBody ? [.. head, .. body] : head;
    }

    private string Reason => Code switch
    {
        200 => "OK",
        400 => "Bad Request",
        401 => "Unauthorized",
        403 => "Forbidden",
        404 => "Not Found",
        405 => "Method Not Allowed",
        431 => "Request Header Fields Too Large",
        500 => "Internal Server Error",
        503 => "Service Unavailable",
        _ => throw new InvalidOperationException($"nothing is answered with {Code}"),
    };
}

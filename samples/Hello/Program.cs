using System.Text.Json.Serialization;
using Checkpoint;
using Checkpoint.Client;

await using var client = await CheckpointClient.ConnectAsync();
await using var calls = await client.OpenOrCreateAsync("calls");

// Read the call that an earlier run saved, even if its host has died since. Otherwise start a new call.
var call = await calls.TryReadAsync("call-7", CallJson.Default.Call) ?? new Call("Alice", Seconds: 0);
call = call with { Seconds = call.Seconds + 10 };
await calls.SetAsync("call-7", call, CallJson.Default.Call); // In the memory of every host when it returns.
Console.WriteLine($"{call.From} has talked for {call.Seconds} s");

internal sealed record Call(string From, int Seconds);

[JsonSerializable(typeof(Call))]
internal sealed partial class CallJson : JsonSerializerContext;

using System.Text.Json.Serialization;
using Akka.Actor;
using Checkpoint;

namespace Accounts;

/// <summary>One account, whose state is one section. It saves before it replies, so its successor has all it acknowledged.</summary>
internal sealed class Account : ReceiveActor
{
    private readonly SectionId _section;
    private readonly Task<ICheckpoint> _part;

    public Account(string name, Parts parts)
    {
        _section = new SectionId(name);
        _part = parts.OfAsync(name);
        ReceiveAsync<GetBalance>(_ => ReplyAsync(ReadAsync()));
        ReceiveAsync<Deposit>(deposit => ReplyAsync(DepositAsync(deposit)));
    }

    private async Task ReplyAsync(Task<IAccountReply> work)
    {
        try
        {
            Sender.Tell(await work);
        }
        catch (CheckpointException failure)
        {
            // After a timeout the deposit may have been saved. Its number makes the caller's retry safe.
            Sender.Tell(new Unavailable(failure.Message));
        }
    }

    private async Task<IAccountReply> ReadAsync()
    {
        var accounts = await _part;
        var balance = await accounts.TryReadAsync(_section, BalanceJson.Default.Balance);
        return new Statement(balance ?? Balance.Empty, Environment.ProcessId);
    }

    private async Task<IAccountReply> DepositAsync(Deposit deposit)
    {
        var accounts = await _part;

        // UpdateAsync writes only if the section is unchanged since it read it, and otherwise starts over.
        // So an old owner that wakes from a pause cannot overwrite what the new owner has saved.
        var balance = await accounts.UpdateAsync(_section, saved => (saved ?? Balance.Empty).After(deposit), BalanceJson.Default.Balance);
        return balance.Deposits >= deposit.Number ? new Statement(balance, Environment.ProcessId) : new OutOfOrder(balance.Deposits + 1);
    }
}

/// <summary>The saved state of an account.</summary>
internal sealed record Balance(long Deposits, long Total)
{
    public static readonly Balance Empty = new(0, 0);

    /// <summary>Only the next deposit counts, so a retry is not added twice.</summary>
    public Balance After(Deposit deposit) => deposit.Number == Deposits + 1 ? new(deposit.Number, Total + deposit.Amount) : this;
}

[JsonSerializable(typeof(Balance))]
internal sealed partial class BalanceJson : JsonSerializerContext;

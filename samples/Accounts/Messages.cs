namespace Accounts;

/// <summary>Goes to the one actor of that account, in whichever process it runs.</summary>
internal interface IAccountCommand
{
    string Name { get; }
}

internal sealed record GetBalance(string Name) : IAccountCommand;

/// <summary>The caller numbers the deposits of each account from 1.</summary>
internal sealed record Deposit(string Name, long Number, int Amount) : IAccountCommand;

internal interface IAccountReply;

/// <summary>The saved balance, and the id of the process in which the actor runs.</summary>
internal sealed record Statement(Balance Balance, int Process) : IAccountReply;

internal sealed record OutOfOrder(long ExpectedNumber) : IAccountReply;

internal sealed record Unavailable(string Reason) : IAccountReply;

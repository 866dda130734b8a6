namespace Checkpoint.Tests.Testing;

/// <summary>What each call answers, as <see cref="ServiceCalls"/> reads it. One that opens nothing finds a checkpoint with usual attributes open for both.</summary>
internal static class ServiceScripts
{
    public static TheoryData<string, string> All => new()
    {
        { "create: create, exists for both", "a create x one => ok; b read x => one; a create x two => Exist; b create x two => Exist; a read x => one" },
        { "create: create without an id gets one", "a create _ one => 8 bytes; a status => 1 sections, 3 bytes, 1 h" },
        { "create: an empty section", "a create x _ => ok; a read x => _; a status => 1 sections, 0 bytes, 1 h" },
        { "create: true once", "a try-create x one => true; b try-create x two => false; b read x => one" },
        { "create: not without an id", "a try-create _ one => InvalidParam" },
        { "create: again after a delete", "a create x one; b delete x => ok; a create x two => ok; b read x => two" },
        { "create: above max-section-size", "a open size=4; a create x 12345 => InvalidParam; a create x 1234 => ok" },
        { "create: above max-section-id-size", "a open id=2; a create abc 1 => InvalidParam; a create ab 1 => ok" },
        { "create: above max-sections", "a open sections=2; a create x 1; a create y 1; a create z 1 => NoSpace; a delete x; a create z 1 => ok" },
        { "create: with an expiration far away", "a create-late x one => ok; b read-section x => one!; b sections => x:3!" },
        { "set: creates and overwrites", "a set x one => ok; b set x three => ok; a read x => three" },
        { "set: to nothing", "a set x one; a set x _ => ok; b read x => _" },
        { "set: keeps an expiration", "a set-late x one; b set x two => ok; a read-section x => two!" },
        { "set: takes an expiration away", "a set-late x one; b set-never x two => ok; a read-section x => two" },
        { "set: gives an expiration to what exists", "a set x one; b set-late x two => ok; a read-section x => two!" },
        { "set: a new one has no expiration", "a set x one; a read-section x => one" },
        { "set: needs an id", "a set _ one => InvalidParam; a sections => none" },
        {
            "set: above max-section-size",
            "a open size=4; a set x 12345 => InvalidParam; a try-read x => null; a set x 1234; a set x 12345 => InvalidParam; a read x => 1234"
        },
        { "set: above max-sections", "a open sections=2; a set x 1; a set y 1; a set z 1 => NoSpace; a set y 2 => ok" },
        { "set: above max-section-id-size", "a open id=2; a set abc 1 => InvalidParam" },
        { "condition: holds", "a set x one; b read-section x => one; b try-set-if x two => true; a read x => two" },
        { "condition: somebody wrote since", "a set x one; b read-section x; a write x 0 O; b try-set-if x two => false; a read x => One" },
        { "condition: somebody set since", "a set x one; b read-section x; a set x one; b try-set-if x two => false; a read x => one" },
        { "condition: its own last change counts too", "a set x one; a read-section x; a set-if x two => ok; a set-if x three => FailedOperation; a read x => two" },
        { "condition: somebody moved the expiration since", "a set x one; b read-section x; a expire-late x; b try-set-if x two => false" },
        { "condition: another section does not matter", "a set x one; b read-section x; a set y one; b try-set-if x two => true" },
        { "condition: deleted since", "a set x one; b read-section x; a delete x; b try-set-if x two => false; b set-if x two => FailedOperation; a try-read x => null" },
        { "condition: came again since", "a set x one; b read-section x; a delete x; a set x one; b try-set-if x two => false; a read x => one" },
        { "condition: never read", "a set x one; a try-set-if x two => false; a read x => one" },
        { "condition: of a section that never was", "a try-set-if x one => false; a try-read x => null" },
        {
            "condition: one of two gets through",
            "a set x 0; a read-section x; b read-section x; a try-set-if x 1 => true; b try-set-if x 1 => false; b read-section x => 1; b try-set-if x 2 => true; "
                + "a read x => 2"
        },
        { "condition: a delete that holds", "a set x one; b read-section x; b try-delete-if x => true; a try-read x => null" },
        {
            "condition: a delete that comes late",
            "a set x one; b read-section x; a set x two; b try-delete-if x => false; b delete-if x => FailedOperation; a read x => two"
        },
        { "condition: a delete of what is gone", "a set x one; b read-section x; a delete x; b try-delete-if x => false; b delete-if x => FailedOperation" },
        { "condition: a write of nothing changes nothing", "a set x one; b read-section x; a write x 0 _ => ok; b try-set-if x two => true" },
        {
            "condition: an expiration that holds, and changes no content",
            "a set x one; b read-section x; b try-expire-late-if x => true; a read-section x => one!; b try-expire-late-if x => false; b expire-late-if x => FailedOperation"
        },
        { "condition: an expiration that comes late", "a set x one; b read-section x; a set x two; b try-expire-late-if x => false; a read-section x => two" },
        { "expiration: of a section that is not there", "a try-expire-late x => false; a expire-late x => NotExist; a set x 1; a try-expire-late x => true" },
        { "read: the first bytes of a section with what is known of it", "a set-late x three; b read-section x 2 => th!; b read-section x 0 => _!; b try-set-if x two => true" },
        { "read: a size above max-section-size", "a open size=4; a set x 123; a read-section x 4 => 123; a read-section x 5 => InvalidParam at 0" },
        {
            "condition: not in an asynchronous checkpoint",
            "a open flags=2; a set x one; a read-section x => one; a try-set-if x two => BadOperation; a delete-if x => BadOperation; a read x => one"
        },
        {
            "condition: above max-section-size all the same",
            "a open size=4; a set x 1; a read-section x; a try-set-if x 12345 => InvalidParam; a try-set-if x 1234 => true"
        },
        { "condition: of the default section", "a open sections=1; a read-section _ => _; a try-set-if _ one => true; a try-set-if _ two => false; a read _ => one" },
        { "delete: gone for both", "a set x one; b delete x => ok; a try-read x => null; a delete x => NotExist" },
        { "delete: what is not there", "a delete x => NotExist; a try-delete x => false" },
        { "delete: true once", "a set x one; b try-delete x => true; a try-delete x => false" },
        { "delete: the default section stays", "a open sections=1; a delete _ => InvalidParam; a read _ => _" },
        { "overwrite: replaces content and size", "a set x onetwo; b overwrite x 3 => ok; a read x => 3" },
        { "overwrite: what is not there", "a overwrite x one => NotExist; a try-overwrite x one => false; a try-read x => null" },
        { "overwrite: keeps an expiration", "a set-late x one; b overwrite x two; a read-section x => two!" },
        { "overwrite: above max-section-size", "a open size=4; a set x 1; a overwrite x 12345 => InvalidParam; a try-overwrite x 12345 => InvalidParam; a read x => 1" },
        { "write: in the middle", "a set x abcdef; b write x 2 XY => ok; a read x => abXYef" },
        { "write: behind the end", "a set x ab; b write x 4 cd => ok; a read x => ab..cd" },
        { "write: across the end", "a set x abc; b write x 2 XYZ => ok; a read x => abXYZ" },
        { "write: nothing", "a set x abc; a write x 99 _ => ok; a read x => abc" },
        { "write: what is not there", "a write x 0 one => NotExist at 0; a try-read x => null" },
        { "write: above max-section-size", "a open size=4; a set x 1; a write x 2 123 => InvalidParam at 0; a read x => 1; a write x 1 234 => ok; a read x => 1234" },
        { "write: a negative offset", "a set x one; a write x -1 two => InvalidParam at 0; a read x => one" },
        { "write: several at once", "a set x aaa; a set y bbb; b write-all x 0 X y 2 Y => ok; a read-all x y => Xaa bbY" },
        { "write: later elements win", "a set x aaaa; b write-all x 0 1111 x 1 22 => ok; a read x => 1221" },
        { "write: all or nothing", "a set x aaa; b write-all x 0 X z 0 Z => NotExist at 1; a read x => aaa" },
        { "write: one element too long", "a open size=4; a set x 1; a set y 1; a write-all x 0 22 y 0 12345 => InvalidParam at 1; a read-all x y => 1 1" },
        { "read: a part", "a set x abcdef; b read x 2 3 => cde" },
        { "read: less than asked for", "a set x abc; b read x 1 9 => bc" },
        { "read: at the end", "a set x abc; b read x 3 5 => _" },
        { "read: nothing", "a set x abc; b read x 1 0 => _" },
        { "read: behind the end", "a set x abc; b read x 4 1 => InvalidParam at 0" },
        { "read: more than a section may have", "a open size=4; a set x 1; a read x 0 5 => InvalidParam at 0" },
        { "read: what is not there", "a read x => NotExist at 0; a try-read x => null; a read-section x => NotExist at 0; a try-read-section x => null" },
        { "read: several of one moment", "a set x one; a set y two; b read-all x y x => one two one" },
        { "read: one of several is not there", "a set x one; b read-all x z => NotExist at 1" },
        { "expiration: set and taken away", "a set x one; b expire-late x => ok; a read-section x => one!; b expire-never x => ok; a read-section x => one" },
        { "expiration: given back as it was read", "a set-late x one; a set-as-read x two; a read-section x => two!; a set-never x one; a set-as-read x two; a read-section x => two" },
        { "expiration: of what is not there", "a expire-late x => NotExist; a expire-never x => NotExist" },
        { "expiration: of the default section", "a open sections=1; a expire-late _ => InvalidParam; a set-late _ one => InvalidParam; a set _ one => ok" },
        { "sections: none", "a sections => none" },
        { "sections: all", "a set x one; a set-late y two; b sections => x:3 y:3!" },
        { "sections: that never expire", "a set x one; a set-late y two; b sections Forever => x:3" },
        { "sections: that expire by then", "a set x one; a set-late y two; b sections LessOrEqual => y:3!" },
        { "sections: that expire then or later", "a set x one; a set-late y two; b sections GreaterOrEqual => x:3 y:3!" },
        { "sections: that are corrupted", "a set x one; b sections Corrupted => none" },
        { "sections: the default one", "a open sections=1; a sections => _:0" },
        { "status: counts sections and bytes", "a set x one; a set y three; b status => 2 sections, 8 bytes, 1 h; a delete x; b status => 1 sections, 5 bytes, 1 h" },
        { "status: with the present retention", "a retain 3 => ok; b status => 0 sections, 0 bytes, 3 h" },
        { "status: of a checkpoint with the default section", "a open sections=1; a status => 1 sections, 0 bytes, 1 h" },
        { "default section: set and read without an id", "a open sections=1; a set _ one => ok; a read _ => one; a write _ 1 X => ok; a read _ => oXe" },
        {
            "default section: has no other beside it",
            "a open sections=1; a set x one => InvalidParam; a create x one => Exist; a create _ one => Exist; a try-create x one => InvalidParam"
        },
        { "open: twice by one", "a open; a set x one; a open => ok; a read x => one" },
        { "open: with other attributes", "a open size=10; b open size=11 => Exist; b open size=10 => ok" },
        { "open: with a longer retention", "a open hours=1; b open hours=2 => ok; b status => 0 sections, 0 bytes, 2 h" },
        { "open: with a shorter retention", "a open hours=2; b open hours=1 => ok; b status => 0 sections, 0 bytes, 2 h" },
        { "open: what is not there", "a open-existing => NotExist; a try-open => null" },
        { "open: what is there", "a open size=10; b try-open => ok; b set x 12345678901 => InvalidParam" },
        { "open: with impossible attributes", "a open sections=0 => InvalidParam; a open flags=3 => InvalidParam; a open flags=0 => InvalidParam" },
        {
            "open: to read only",
            "a open; a set x one; b open-existing Read => ok; b read x => one; b set x two => Access; b delete x => Access; b create y one => Access"
        },
        { "open: to write only", "a open; a set x one; b open-existing Write => ok; b read x => Access; b read-section x => Access; b set x two => ok; a read x => two" },
        {
            "close: ends the handle, not the checkpoint",
            "a open; b open-existing; a set x one; a close => ok; a read x => BadHandle; a close => BadHandle; b read x => one"
        },
        { "close: the last one, and it stays for its retention", "a open; a set x one; a close; b open-existing => ok; b read x => one" },
        { "close: the last one without a retention", "a open hours=0; a set x one; a close => ok; b open-existing => NotExist" },
        { "close: one of two", "a open hours=0; b open-existing; a close; b set x one => ok; a open-existing => ok; a read x => one" },
        {
            "unlink: frees the name, who has it open keeps it",
            "a open; b open-existing; a set x one; a unlink => ok; b read x => one; b open-existing => NotExist; b set x two => ok; a read x => two"
        },
        { "unlink: what is not there", "a try-open => null; a unlink => NotExist" },
        { "unlink: twice", "a open; a unlink => ok; a unlink => NotExist; b unlink => NotExist" },
        { "unlink: another one takes the name", "a open; a set x one; b unlink => ok; b open size=10 => ok; b try-read x => null; a read x => one" },
        { "unlink: what is retained is gone", "a open; a set x one; a close; b unlink => ok; b open-existing => NotExist" },
        { "unlink: takes no new retention", "a open; a unlink; a retain 3 => BadOperation" },
        { "unlink: is told by the list until it is closed", "a open hours=0; a listed => 1; a unlink; a listed => 1; a close => ok; b open => ok; b listed => 1" },
        { "retention: a negative one", "a retain -1 => InvalidParam" },
        { "describe: openers", "a open; b open-existing Read; a set x one; b describe => 2 openers, 2 readers, 1 writers, 1 h" },
        { "describe: what is not there", "a try-open => null; a describe => NotExist" },
        { "kinds: a synchronous one has nothing to synchronize", "a synchronize => BadOperation; a activate => BadOperation" },
        { "kinds: an asynchronous one", "a open flags=2; b open-existing; a set x one => ok; b read x => one; a synchronize => ok; a activate => BadOperation" },
        {
            "kinds: a collocated one without an active replica",
            "a open flags=10; a set x one => NotExist; a try-read x => NotExist; a activate => ok; a set x one => ok; a read x => one; a synchronize => ok"
        },
        { "kinds: a collocated synchronous one", "a open flags=9; b open-existing; a set x one => ok; b read x => one; a synchronize => BadOperation" },
    };
}

using System.Text.Json;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Output;
using Checkpoint.Cli.Views;

namespace Checkpoint.Cli.Commands;

/// <summary>The forms of <c>get</c> and <c>dump</c>. Sections are written as they come; nothing is held.</summary>
public abstract class SectionOutput : IDisposable
{
    public KeyTypes Types { get; set; } = new();

    /// <summary>The collections that were written as plain bytes, because they could not be decoded.</summary>
    public List<SectionId> Undecoded { get; } = [];

    public static SectionOutput Create(Invocation invocation, CheckpointName name, bool raw) =>
        invocation.Json ? new Json(invocation.Terminal, name) : raw ? new Raw(invocation.Terminal) : new Readable(invocation.Terminal);

    /// <param name="isDescribed">False when only id and size of <paramref name="section"/> are known.</param>
    public abstract void Write(SectionDescriptor section, ReadOnlyMemory<byte> data, bool isDescribed);

    public abstract void Dispose();

    private ElementsView? ElementsOf(SectionId id, ReadOnlyMemory<byte> data)
    {
        var type = Types.StoredTypeOf(id);
        var elements = ElementsView.TryOf(type, data);
        if (elements is null && type != (byte)Protocol.Collections.KeyType.Text)
            Undecoded.Add(id);
        return elements;
    }

    private sealed class Raw(Terminal terminal) : SectionOutput
    {
        public override void Write(SectionDescriptor section, ReadOnlyMemory<byte> data, bool isDescribed) => terminal.Output.Write(data.Span);

        public override void Dispose()
        {
        }
    }

    private sealed class Readable(Terminal terminal) : SectionOutput
    {
        private int _count;

        public override void Write(SectionDescriptor section, ReadOnlyMemory<byte> data, bool isDescribed)
        {
            if (_count++ > 0)
                terminal.Out.WriteLine();
            var elements = ElementsOf(section.Id, data);
            var type = elements is null ? "" : $"  {Types.NameOf(section.Id)}";
            terminal.Out.WriteLine(terminal.Style.Bold(SectionsView.Heading(section) + type));
            if (elements is null)
                HexDump.Write(terminal.Out, data.Span);
            else
                elements.WriteText(terminal.Out);
        }

        public override void Dispose()
        {
            if (_count == 0)
                terminal.Out.WriteLine("no sections");
        }
    }

    /// <summary>The frame around the sections is written by hand, so that no more than one section is in memory.</summary>
    private sealed class Json : SectionOutput
    {
        private const int FrameDepth = 2;

        private readonly Terminal _terminal;
        private readonly Utf8JsonWriter _json;

        public Json(Terminal terminal, CheckpointName name)
        {
            _terminal = terminal;
            _json = new(terminal.Output, JsonOutput.Indented);
            _json.WriteStartObject();
            _json.WriteString("safCkpt", name.ToString());
            _json.WriteStartArray("sections");
        }

        public override void Write(SectionDescriptor section, ReadOnlyMemory<byte> data, bool isDescribed)
        {
            var head = isDescribed ? SectionsView.ToJson(section) : new(SectionsView.IdText(section.Id), section.Size);
            var elements = ElementsOf(section.Id, data)?.Elements;
            var whole = head with { Data = data, Type = elements is null ? null : Types.NameOf(section.Id), Elements = elements };
            JsonSerializer.Serialize(_json, whole, ViewShapes.Default.SectionJson);
        }

        /// <summary>After a failure too: standard output then holds whole JSON, and the exit code says that it is not all.</summary>
        public override void Dispose()
        {
            if (_json.CurrentDepth > FrameDepth)
                return; // The output has failed within a section, and that error is on its way.
            _json.WriteEndArray();
            _json.WriteEndObject();
            _json.Dispose();
            _terminal.Output.WriteByte((byte)'\n');
        }
    }
}

// Checkpoints, sections, bytes and changes, for who knows the secret.

const REST = 10; // The page rests so many times as long as the host took: long lists are asked for less often.
const FOLLOWED_MAX = 2000; // Sections. Writes wait while the host walks through them, so more are listed only when somebody asks.
const TYPING = 300;        // Milliseconds after the last key.

let round = 0, nextRound; // What comes for an earlier round is not shown.

class Refusal extends Error {
  constructor({ status, text }, what) {
    const words = status === 500 ? "the host has failed to answer" : text.trim(); // That answer has the text of an exception.
    super(sentence(words || "the host does not answer"));
    Object.assign(this, { status, what });
  }
}

/** The host writes a backslash as \x5c. The page does so only where the backslash would seem to begin such an escape. */
const readable = text => text.replace(/\\x5c(?!x[0-9a-fA-F]{2})/g, "\\");
const filterOf = what => $(`${what}-filter`).value.replace(/\\(?!x[0-9a-fA-F]{2})/g, "\\x5c");
const searchOf = what => ({ filter: filterOf(what), first: chosen[`${what}First`] ?? 0 });

const expirationText = at => at === null ? "never" : new Date(at).toLocaleString("sv-SE");

async function askContent(what, parameters) {
  const mine = round, answer = await askWithProof(what, parameters);
  if (!answer.ok || mine !== round) throw new Refusal(answer, what);
  return JSON.parse(answer.text);
}

async function browse() {
  clearTimeout(nextRound);
  if (JSON.stringify(history.state) !== JSON.stringify(stateOfChoice())) saveChoice();
  const mine = ++round, began = Date.now();
  try {
    if (!isOnLoopback()) {
      const { hostname, port } = new URL(source);
      const tunnel = hostname === "localhost" ? "" : ` after ssh -L ${port}:127.0.0.1:${port} ${hostname}; checkpoint.http.endpoint must have the address 0.0.0.0 for that`;
      throw new Refusal({ status: 403, text: `names and bytes are shown on a host's loopback address only. Open 127.0.0.1:${port}${tunnel}` });
    }
    if (reports.get(source)?.said) await showChosen();
  } catch (refusal) {
    if (!(refusal instanceof Refusal)) throw refusal;
    if (mine === round) showRefusal(refusal);
  } finally {
    if (mine === round) nextRound = setTimeout(browse, Math.min(REST * PERIOD, Math.max(PERIOD, REST * (Date.now() - began))));
  }
}

async function showChosen() {
  const all = await askContent("checkpoints", searchOf("checkpoint"));
  showList("checkpoint", all, chooseCheckpoint, row => ({ note: row.unlinked ? "unlinked" : "", more: number(row.sections) }));
  const wasAtLock = $("lock").contains(document.activeElement);
  [$("lock").hidden, $("browser").hidden] = [true, false];
  if (wasAtLock) $("checkpoint-filter").focus();
  if (saidBy(source)?.summaries && $("refusals").children.length) keepReasons(await askContent("refusals"));
  if (saidBy(source)?.summaries && allAlarms().length) await askAlarms();
  const { checkpoint, section } = chosen;
  chosen.sections = all.rows.find(row => row.id === checkpoint)?.sections ?? chosen.sections;
  $("again").hidden = !(chosen.sections > FOLLOWED_MAX);
  if (checkpoint && !(watched.isListed && chosen.sections > FOLLOWED_MAX)) {
    showChanges(await askContent("changes", { checkpoint, after: watched.position ?? "" }));
    const listed = await askContent("sections", { checkpoint, ...searchOf("section") });
    chosen.isKey ||= listed.rows.some(row => row.id === section && row.type); // A busy host may have listed it without its type before.
    showList("section", listed, chooseSection, row => ({ note: row.corrupted ? "corrupted" : row.type ?? "", more: moment(row.updated) }));
    [$("sections-part").hidden, watched.isListed] = [false, true];
  }
  if (section !== undefined) {
    await showSection(chosen);
    bringIntoView();
  }
  put($("refusal"), "");
}

/** If the host refuses, the page shows the public texts. */
async function askAlarms() {
  const answer = await askWithProof("alarms");
  privateAlarms = answer.ok ? JSON.parse(answer.text).rows : [];
}

async function showSection({ checkpoint, section, isKey, offset, first }) {
  if (isKey) {
    const found = await askContent("key", { checkpoint, section, first });
    showKey(found);
    if (found.elements) return;
  }
  const content = await askContent("bytes", { checkpoint, section, offset });
  if (!isKey) showFacts({ size: bytes(content.size), expires: expirationText(content.expires) });
  showBytes(content);
}

function showRefusal({ status, message, what }) {
  put($("refusal"), message);
  if (status === 401 || status === 403) {
    [$("lock").hidden, $("browser").hidden] = [status === 403, true];
    keepReasons(null);
    privateAlarms = [];
  }
  if (status !== 404) return;
  $("bytes-part").hidden = true;
  if (what !== "bytes" && what !== "key") $("sections-part").hidden = true;
  if (what !== "changes") return;
  chosen = { checkpointFirst: chosen.checkpointFirst };
  tell(Date.now(), "The checkpoint is gone.", $("changes"));
}

function showList(what, { count, first = 0, step, rows: found }, choose, columns) {
  const byId = new Map(found.map((one, at) => [one.id ?? at, one]));
  rows($(`${what}-rows`), "item", [...byId.keys()], (id, row) => {
    const one = byId.get(id), button = row.querySelector("button");
    button.disabled = one.id === null;
    button.onclick = () => choose(one);
    return { name: readable(one.name), size: bytes(one.bytes), ...columns(one) };
  });
  markChosen(what);
  const range = first ? `${number(first + 1)} to ${number(first + found.length)}` : `The first ${found.length}`;
  put($(`${what}-count`), count > found.length ? `${range} of ${counted(count, what)}.` : `${counted(count, what)}.`);
  for (const [button, to] of [[$(`${what}-previous`), first - step], [$(`${what}-next`), first + step]]) {
    button.hidden = !(count > step);
    button.disabled = to < 0 || to >= count;
    button.onclick = () => { listFrom(what, to); browse(); };
  }
}

function listFrom(what, first) {
  chosen[`${what}First`] = first;
  if (what === "section") watched.isListed = false;
  $(`${what}-rows`).closest(".list").scrollTop = 0;
}

function showChanges({ position, gap, rows: changes }) {
  if (watched.position === undefined) tell(Date.now(), "Watching for changes.", $("changes"));
  else if (gap) tell(Date.now(), "More has changed than is listed.", $("changes"));
  for (const change of changes) tell(Date.now(), `${readable(change.name)}: ${{ Deleted: "deleted", Expired: "expired", OwnerEnded: "its owner has ended" }[change.kind] ?? "changed"}, update ${change.position}`, $("changes"));
  [$("changes-part").hidden, watched.position] = [false, position];
}

function showBytes(content) {
  const isText = content.text !== null && !chosen.asHex;
  [$("bytes-part").hidden, $("as-hex").hidden, $("earlier").hidden, $("later").hidden] = [false, content.text === null, isText, isText];
  $("elements-part").hidden = true;
  $("raw-part").hidden = false;
  $("as-hex").setAttribute("aria-pressed", !isText);
  $("as-hex").onclick = () => { chosen.asHex = isText; showBytes(content); };
  $("dump").classList.toggle("text", isText);
  if (isText) showText(content); else showHex(content);
}

/** JSON too is shown as it is stored: parsing would round large numbers. */
function showText({ size, text }) {
  const shown = new TextEncoder().encode(text).length;
  put($("dump"), text);
  put($("range"), `${shown < size ? `The first ${number(shown)} of ` : ""}${counted(size, "byte")}`);
}

function showHex({ size, offset, step, data }) {
  const all = fromHex(data), width = $("dump").clientWidth > 560 ? 16 : 8, lines = [];
  for (let at = 0; at < all.length; at += width) {
    const some = all.subarray(at, at + width), text = String.fromCharCode(...some.map(one => one >= 32 && one < 127 ? one : 46));
    lines.push(`${(offset + at).toString(16).padStart(6, "0")} ${toHex(some).join(" ").padEnd(3 * width)}${text}`);
  }
  put($("dump"), lines.join("\n"));
  put($("range"), size ? `${number(offset)} to ${number(offset + all.length)} of ${counted(size, "byte")}` : "It is empty.");
  for (const [button, to] of [[$("earlier"), offset - step], [$("later"), offset + step]]) {
    button.disabled = to < 0 || to >= size;
    button.onclick = () => { chosen.offset = to; browse(); };
  }
}

function browseSoon() {
  clearTimeout(nextRound);
  round++;
  nextRound = setTimeout(browse, TYPING);
}

for (const what of LISTS) $(`${what}-filter`).oninput = () => { listFrom(what, 0); browseSoon(); };
$("look-again").onclick = () => { watched.isListed = false; browseSoon(); };

// Checkpoints, sections, bytes and changes, for who knows the secret. It stays in this tab, as a key that no script can read again.

const REST = 10; // The page rests so many times as long as the host took: long lists are asked for less often.
const FOLLOWED_MAX = 2000; // Sections. Writes wait while the host walks through them, so more are listed only when somebody asks.
const TYPING = 300;        // Milliseconds after the last key.

const runs = new Map(); // By origin: the uid of the host that was asked there.
let key = null;
let chosen = {}; // { checkpoint, sections, isListed, position, section, isKey, offset, first }
let round = 0, nextRound; // What comes for an earlier round is not shown.

class Refusal extends Error {
  constructor({ status, text }, what) {
    super(sentence(text.trim() || "the host does not answer"));
    Object.assign(this, { status, what });
  }
}

const fromHex = digits => Uint8Array.from(digits.match(/../g) ?? [], pair => parseInt(pair, 16));
const toHex = data => [...data].map(one => one.toString(16).padStart(2, "0"));

/** The host writes a backslash as \x5c. The page does so only where the backslash would seem to begin such an escape. */
const readable = text => text.replace(/\\x5c(?!x[0-9a-fA-F]{2})/g, "\\");
const filterOf = what => $(`${what}-filter`).value.replace(/\\(?!x[0-9a-fA-F]{2})/g, "\\x5c");

/** A name could lead to another program than the host, localhost too. */
const isOnLoopback = () => isSecureContext && /^(127(\.\d+){3}|\[::1\])$/.test(new URL(source).hostname);

/** As ContentGuard has it. */
async function proof() {
  const { uid } = reports.get(source).said;
  if ((runs.get(source) ?? uid) !== uid) key = null; // Another process answers there now: the operator decides anew.
  runs.set(source, uid);
  const text = new TextEncoder().encode(`P ${new URL(source).host} ${uid}`);
  return key ? toHex(new Uint8Array(await crypto.subtle.sign("HMAC", key, text))).join("") : "";
}

async function askContent(what, parameters) {
  const mine = round, answer = await ask(`${source}/content/${what}?${new URLSearchParams({ ...parameters, proof: await proof() })}`);
  if (!answer.ok || mine !== round) throw new Refusal(answer, what);
  return JSON.parse(answer.text);
}

async function browse() {
  clearTimeout(nextRound);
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
  const all = await askContent("checkpoints", { filter: filterOf("checkpoint") });
  showList("checkpoint", all, chooseCheckpoint, row => ({ note: row.unlinked ? "unlinked" : "", more: number(row.sections) }));
  const wasAtLock = $("lock").contains(document.activeElement);
  [$("lock").hidden, $("browser").hidden] = [true, false];
  if (wasAtLock) $("checkpoint-filter").focus();
  if (saidBy(source)?.summaries && $("refusals").children.length) keepReasons(await askContent("refusals"));
  const { checkpoint, section } = chosen;
  chosen.sections = all.rows.find(row => row.id === checkpoint)?.sections ?? chosen.sections;
  $("again").hidden = !(chosen.sections > FOLLOWED_MAX);
  if (checkpoint && !(chosen.isListed && chosen.sections > FOLLOWED_MAX)) {
    showChanges(await askContent("changes", { checkpoint, after: chosen.position ?? "" }));
    const listed = await askContent("sections", { checkpoint, filter: filterOf("section") });
    chosen.isKey ||= listed.rows.some(row => row.id === section && row.type); // A busy host may have listed it without its type before.
    showList("section", listed, chooseSection, row => ({ note: row.corrupted ? "corrupted" : row.type ?? "", more: moment(row.updated) }));
    [$("sections-part").hidden, chosen.isListed] = [false, true];
  }
  if (section !== undefined) await showSection(chosen);
  put($("refusal"), "");
}

async function showSection({ checkpoint, section, isKey, offset, first }) {
  if (isKey) {
    const found = await askContent("key", { checkpoint, section, first });
    showKey(found);
    if (found.elements) return;
  }
  showBytes(await askContent("bytes", { checkpoint, section, offset }));
}

function showRefusal({ status, message, what }) {
  put($("refusal"), status === 401 && key ? `That is not this host's secret. ${message}` : message);
  if (status === 401 || status === 403) {
    [$("lock").hidden, $("browser").hidden] = [status === 403, true];
    keepReasons(null);
  }
  if (status !== 404) return;
  $("bytes-part").hidden = true;
  if (what !== "bytes" && what !== "key") $("sections-part").hidden = true;
  if (what !== "changes") return;
  chosen = {};
  tell(Date.now(), "The checkpoint is gone.", $("changes"));
}

function showList(what, { count, rows: found }, choose, columns) {
  const byId = new Map(found.map((one, at) => [one.id ?? at, one]));
  rows($(`${what}-rows`), "item", [...byId.keys()], (id, row) => {
    const one = byId.get(id), button = row.querySelector("button");
    button.disabled = one.id === null;
    button.setAttribute("aria-pressed", id === chosen[what]);
    button.onclick = () => choose(one);
    return { name: readable(one.name), size: bytes(one.bytes), ...columns(one) };
  });
  put($(`${what}-count`), count > found.length ? `The first ${found.length} of ${counted(count, what)}.` : `${counted(count, what)}.`);
}

function chooseCheckpoint({ id, name, sections }) {
  chosen = { checkpoint: id, sections };
  $("sections-part").hidden = $("changes-part").hidden = $("bytes-part").hidden = true;
  $("section-filter").value = "";
  $("changes").replaceChildren();
  put($("checkpoint-name"), readable(name));
  browse();
}

function chooseSection({ id, name, type }) {
  Object.assign(chosen, { section: id, isKey: Boolean(type), offset: 0, first: 0 });
  $("bytes-part").hidden = $("key-facts").hidden = true;
  put($("section-name"), readable(name));
  browse();
}

function showChanges({ position, gap, rows: changes }) {
  if (chosen.position === undefined) tell(Date.now(), `Watching from update ${position} on.`, $("changes"));
  else if (gap) tell(Date.now(), "More has changed than is listed.", $("changes"));
  for (const change of changes) tell(Date.now(), `${readable(change.name)}: ${{ Deleted: "deleted", Expired: "expired", OwnerEnded: "its owner has ended" }[change.kind] ?? "changed"}, update ${change.position}`, $("changes"));
  [$("changes-part").hidden, chosen.position] = [false, position];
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

async function unlock(digits) {
  key = await crypto.subtle.importKey("raw", fromHex(digits), { name: "HMAC", hash: "SHA-256" }, false, ["sign"]);
  $("secret").value = "";
  browse();
}

$("lock").onsubmit = event => {
  event.preventDefault();
  return unlock($("secret").value.trim());
};

// The link that `checkpoint serve` prints.
if (/^#key=[0-9a-f]{64}$/.test(location.hash)) {
  unlock(location.hash.slice("#key=".length));
  history.replaceState(null, "", location.pathname);
}

function browseSoon() {
  clearTimeout(nextRound);
  round++;
  nextRound = setTimeout(browse, TYPING);
}

$("checkpoint-filter").oninput = browseSoon;
$("section-filter").oninput = $("look-again").onclick = () => { chosen.isListed = false; browseSoon(); };

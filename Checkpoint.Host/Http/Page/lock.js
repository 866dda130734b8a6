// The key to the content. The tab keeps the page's key for a reload, and never the secret, which would admit its holder to the cluster.
/* global $, ask, source, reports, summaryOf, cluster, browse, saveChoice */

const KEY_ITEM = "page-key";
const LINK = /^#key=([0-9a-f]{64})$/; // As `checkpoint serve` prints it.

const fromHex = digits => Uint8Array.from(digits.match(/../g) ?? [], pair => parseInt(pair, 16));
const toHex = data => [...data].map(one => one.toString(16).padStart(2, "0"));

/** A name could lead to another program than the host, localhost too. */
const isOnLoopback = () => isSecureContext && /^(127(\.\d+){3}|\[::1\])$/.test(new URL(source).hostname);

const provenHosts = new Map(); // By origin: the address in the cluster of the host that was given a proof there.
let keys = [storage()?.getItem(KEY_ITEM)].filter(Boolean); // Hexadecimal. There are two until a host has accepted one.

/** Null in a browser that blocks site data, where a reload locks the page. */
function storage() {
  try {
    return sessionStorage;
  } catch {
    return null;
  }
}

async function sign(digits, text) {
  const key = await crypto.subtle.importKey("raw", fromHex(digits), { name: "HMAC", hash: "SHA-256" }, false, ["sign"]);
  return toHex(new Uint8Array(await crypto.subtle.sign("HMAC", key, new TextEncoder().encode(text)))).join("");
}

/** A restarted host gets a new proof. Whoever takes its port and claims to be another host gets none, because that host would accept it. */
function lockForAnotherHost(origin, { address, uid }) {
  const hasOthersRun = cluster?.hosts.some(host => host.address !== address && summaryOf(host.address)?.uid === uid);
  if (hasOthersRun || (provenHosts.get(origin) ?? address) !== address) {
    keys = [];
    storage()?.removeItem(KEY_ITEM);
  }
  provenHosts.set(origin, address);
}

/** Asks with the proof that ContentGuard wants. */
async function askWithProof(what, parameters) {
  const origin = source;
  const { said } = reports.get(origin);
  const askWith = proof => ask(`${origin}/content/${what}?${new URLSearchParams({ ...parameters, proof })}`);
  lockForAnotherHost(origin, said);
  const tried = keys;
  if (!tried.length) return askWith("");

  let answer;
  for (const key of tried) {
    answer = await askWith(await sign(key, `P ${new URL(origin).host} ${said.uid}`));
    if (answer.ok && keys === tried) keepKey(key);
    if (answer.status !== 401) return answer;
  }

  // The proof was for the run that the page knew, so the key is wrong only if that run still answers.
  const now = await ask(`${origin}/cluster`);
  if (!now.ok || JSON.parse(now.text).uid !== said.uid) return { ok: false, status: 503, text: "the host is restarting" };
  return { ...answer, text: `That is not this host's secret: ${answer.text}` };
}

function keepKey(key) {
  keys = [key];
  storage()?.setItem(KEY_ITEM, key);
}

/** The digits are the secret or a link's key. The key that follows from a secret is tried first, so that the secret is never kept. */
async function unlock(text) {
  const digits = text.trim().slice(-64);
  $("secret").value = "";
  keys = [await sign(digits, "K live page"), digits];
  browse();
}

function followLink() {
  const digits = LINK.exec(location.hash)?.[1];
  if (!digits) return;
  saveChoice(); // It also takes the key out of the address.
  keys = [digits];
}

$("lock").onsubmit = event => {
  event.preventDefault();
  return unlock($("secret").value);
};

addEventListener("hashchange", () => {
  followLink();
  browse();
});

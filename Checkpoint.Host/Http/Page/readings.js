"use strict";
const PERIOD = 1000, PATIENCE = 4000; // Milliseconds: between two looks, and for an answer.
const PAUSE_MIN = 600;                 // After a slow answer: the host gives the same figures for half a second.
const MINUTES_MAX = 5, MINUTE = 60_000; // A plot begins with one minute, and grows.
const READINGS_MAX = 6, EVENTS_MAX = 50;               // Figures are those of the last five seconds, so that they can be read.
const FAULTS = ["TIMEOUT", "NO_RESOURCES", "NO_MEMORY", "LIBRARY"]; // The others tell a program something that it may have expected.
const USUAL = ["OK", "NOT_EXIST", "EXIST", "NO_SECTIONS"]; // Programs ask for these: to learn whether something exists, or that a list has ended.
const NONE = "–";

const $ = id => document.getElementById(id);
const put = (node, text) => { if (node.textContent !== text) node.textContent = text; }; // What is selected stays so.
const clock = at => new Date(at).toLocaleTimeString("en-GB");
const moment = at => new Date(at).toDateString() === new Date().toDateString() ? clock(at) : new Date(at).toLocaleString("sv-SE"); // That is 2026-12-24 18:00:00.
const sentence = words => `${words[0].toUpperCase()}${words.slice(1)}.`;

// --- /metrics ---

/** Samples by the name of their series, and each one's value by all that stands before it. */
function parse(text) {
  const series = new Map(), values = new Map();
  for (const line of text.split("\n")) {
    const [, id, name, labelled, figure] = /^((\w+)(?:\{(.*)\})?) (\S+)$/.exec(line) ?? [];
    if (!id) continue;
    const labels = {}, value = Number(figure);
    for (const [, key, word] of (labelled ?? "").matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g)) labels[key] = word;
    if (!series.has(name)) series.set(name, []);
    series.get(name).push({ id, labels, value });
    values.set(id, value);
  }
  return { at: Date.now(), series, values };
}

const value = (reading, name) => reading.series.get(name)?.[0].value;

/** Sums by a label's value; by "" where no label is asked for. */
function sums(reading, name, label, of = sample => sample.value) {
  const found = new Map();
  for (const sample of reading.series.get(name) ?? []) {
    const key = sample.labels[label] ?? "";
    found.set(key, (found.get(key) ?? 0) + of(sample));
  }
  return found;
}

/** What a counter grew by since an earlier reading. One that fell began anew at zero, as that of a link whose other host was restarted. */
function grown({ id, value }, before) {
  const old = before.values.get(id) ?? 0;
  return value < old ? value : value - old;
}

const growth = (now, before, name, label) => sums(now, name, label, sample => grown(sample, before));
const rates = (now, before, name, label) => sums(now, name, label, sample => grown(sample, before) * 1000 / (now.at - before.at));

/** What a histogram took in since an earlier reading, by a label's value: [upper bound in seconds, count up to it]. */
function spreads(now, before, name, label) {
  const found = new Map();
  for (const sample of now.series.get(name + "_bucket") ?? []) {
    const key = sample.labels[label] ?? "", upper = sample.labels.le === "+Inf" ? Infinity : Number(sample.labels.le);
    if (!found.has(key)) found.set(key, new Map());
    found.get(key).set(upper, (found.get(key).get(upper) ?? 0) + grown(sample, before));
  }
  return new Map([...found].map(([key, buckets]) => [key, [...buckets].sort((a, b) => a[0] - b[0])]));
}

/** Seconds within which that share of a spread was done; null without any. */
function quantile(buckets, share) {
  const total = buckets?.at(-1)?.[1] ?? 0;
  if (total <= 0) return null;
  let [lower, below] = [0, 0];
  for (const [upper, count] of buckets) {
    if (count >= share * total) return upper === Infinity ? Infinity : lower + (upper - lower) * (share * total - below) / (count - below);
    [lower, below] = [upper, count];
  }
  return null;
}

// --- words ---

const digits = (number, unit) => `${number >= 100 ? Math.round(number) : number.toPrecision(3)}${unit}`;

function seconds(time) {
  if (time === null || time === undefined) return NONE;
  if (time === Infinity) return "over 10 s";
  return time >= 1 ? digits(time, " s") : time >= .001 ? digits(time * 1e3, " ms") : digits(time * 1e6, " µs");
}

function bytes(count, per = "") {
  if (count === undefined) return NONE;
  let unit = 0;
  for (; count >= 1024 && unit < 4; unit++) count /= 1024;
  return `${unit === 0 || count >= 100 ? Math.round(count) : count.toFixed(1)} ${["B", "KiB", "MiB", "GiB", "TiB"][unit]}${per}`;
}

const number = count => count === undefined ? NONE : count > 0 && count < 10 && count !== Math.round(count) ? count.toFixed(1) : Math.round(count).toLocaleString("en-US");
const counted = (count, word) => `${number(count)} ${word}${count === 1 ? "" : "s"}`;

# Plants every fault of a list (mutants.txt, harness.txt) below the folder that -v tree names, each behind a switch, and prints their names. Ends with 1 where a line is not
# there exactly once.
function plant(name, file, old, new,    line, lines, n, i, at, where, found) {
  while ((getline line < file) > 0) lines[++n] = line
  close(file)
  for (i = 1; i <= n; i++)
    if (index(lines[i], old) > 0) { found++; where = i }
  if (found != 1) { printf "%s: %s: %s has its line %d times\n", FILENAME, name, file, found > "/dev/stderr"; failed = 1; return }
  at = index(lines[where], old)
  lines[where] = substr(lines[where], 1, at - 1) new substr(lines[where], at + length(old))
  for (i = 1; i <= n; i++) print lines[i] > file
  close(file)
  print name
}
/^#/ || /^=/ || /^$/ { next }
/^- / { old = substr($0, 3); next }
/^\+ / {
  new = substr($0, 3)
  gsub(/MUTANT/, (file ~ /\.c$/ ? "mutant_is" : "global::Checkpoint.Protocol.Mutant.Is") "(\"" name "\")", new)
  plant(name, tree "/" file, old, new)
  next
}
$2 ~ /^[A-Z][0-9]+$/ { name = $1; next }
{ file = $0 }
END { exit failed }

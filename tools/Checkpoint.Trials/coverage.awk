# Reads lcov's format: SF:file, DA:line,hits, BRDA:line,block,branch,hits. Prints the figures by folder, then what was not reached, by file.
function percent(some, all) { return all == 0 ? 100 : 100 * some / all }
function note(text) { missed[file] = missed[file] (missed[file] == "" ? "" : ", ") text }
/^SF:/ {
  file = $0
  sub(/.*\/Checkpoint\.Actors\//, "", file)
  folder = file
  sub(/\/[^\/]*$/, "", folder)
  isWanted = folder ~ /^Replication/ || folder ~ /(^|\/)Existence$/
  if (isWanted) files[++fileCount] = file
}
!isWanted { next }
/^DA:/ {
  split(substr($0, 4), part, ",")
  lines[folder]++
  if (part[2] > 0) { reached[folder]++; next }
  note(part[1])
  isMissed[file, part[1]] = 1
}
/^BRDA:/ {
  split(substr($0, 6), part, ",")
  branches[folder]++
  if (part[4] != "-" && part[4] > 0) taken[folder]++
  else if (!((file, part[1]) in isMissed) && !((file, part[1]) in isHalf)) { note("half of " part[1]); isHalf[file, part[1]] = 1 }
}
END {
  for (folder in lines) {
    printf "%-20s %5.1f %% of %d lines, %5.1f %% of %d branches\n", folder, percent(reached[folder], lines[folder]), lines[folder],
      percent(taken[folder], branches[folder]), branches[folder] | "sort"
    isLow = isLow || percent(reached[folder], lines[folder]) < linesMin || percent(taken[folder], branches[folder]) < branchesMin
  }
  close("sort")
  for (i = 1; i <= fileCount; i++)
    if (missed[files[i]] != "") print "not reached in " files[i] ": " missed[files[i]]
  exit isLow
}

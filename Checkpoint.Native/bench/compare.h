/* The measurements that compare vendors. They make only calls of B.01.01, so this folder builds against any vendor's library:
 *
 *     cc -O2 -pthread -I HEADERS -o bench Checkpoint.Native/bench/[a-z]*.c -L LIBRARIES -lSaCkpt
 */
#ifndef BENCH_COMPARE_H
#define BENCH_COMPARE_H

/* Runs the command that the arguments name, and returns the exit code. */
int compare_main(int argc, char **argv);

#endif

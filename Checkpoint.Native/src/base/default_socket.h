/* Which host a program talks to. DefaultSocket.cs has the same rule for .NET. */
#ifndef DEFAULT_SOCKET_H
#define DEFAULT_SOCKET_H

/* CHECKPOINT_SOCKET; else an installed host, even while it is down; else this user's `checkpoint serve`. The caller frees it. NULL: no memory. */
char *default_socket(void);

#endif

/** How the tool `wg` gets a private key. swarmd and `swarm check` must do this in the same way. Pure. */

/**
 * Returns the command that gives a device the private key on the command's standard input. `settings` are further
 * arguments of `wg set`.
 *
 * `wg` takes a key only from a file that it opens by name, and from Ubuntu 25.04 on, AppArmor allows that only below
 * /etc/wireguard. AppArmor does not restrict pipes, which wg-quick relies on too, and a pipe keeps the key off the
 * disk. The shell creates the pipe, because the "pipes" of Node.js are sockets, which cannot be opened by name.
 */
export const buildSetKeyCommand = (device: string, settings: readonly string[] = []): string[] => [
  ...['sh', '-c', 'cat | "$@"', 'sh'],
  ...['wg', 'set', device, ...settings, 'private-key', '/proc/self/fd/0'],
];

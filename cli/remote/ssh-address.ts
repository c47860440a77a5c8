/** Addresses of the form ssh://[user@]host[:port][/path of the control socket]. */
import { swarmError } from '../../lib/errors.js';

/** Missing fields come from the user's ssh configuration. */
export interface SshAddress {
  /** The address as the user wrote it. */
  text: string;
  /** A host name, an IP address, or an alias from the ssh configuration. */
  host: string;
  user?: string;
  port?: number;
  /** Path of swarmd's control socket on the host, if it is not the default. */
  socket?: string;
}

const ADDRESS_PATTERN = /^ssh:\/\/(?:([^/]*)@)?(?:\[([^\]]*)\]|([^/:]*))(?::([^/]*))?(\/.*)?$/;
/**
 * These patterns are strict, since ssh would take a leading dash for an option, and may pass the user and host to a
 * shell, as for a ProxyCommand.
 */
const USER_PATTERN = /^[\p{L}\d_][\p{L}\d_.@+-]*$/u;
const HOST_PATTERN = /^[\p{L}\d_:][\p{L}\d_.:%+-]*$/u;
const PORT_MAX = 65_535;

/** Throws INVALID_FIELD. */
export function parseSshAddress(text: string): SshAddress {
  const invalidAddressError = (expected: string, value = text) =>
    swarmError('INVALID_FIELD', { field: 'host', value, expected });
  const parts = ADDRESS_PATTERN.exec(text);
  if (!parts) throw invalidAddressError('expected ssh://[USER@]HOST[:PORT]');
  const [, user, ipv6, name = '', port, socket = '/'] = parts;
  const host = ipv6 ?? name;
  if (user?.includes(':'))
    throw invalidAddressError('leave out the password, and use a key or let ssh ask', `ssh://…@${host}`);
  if (user !== undefined && !USER_PATTERN.test(user))
    throw invalidAddressError('a user has letters, digits and "_.@+-", and begins with a letter or digit');
  if (!HOST_PATTERN.test(host))
    throw invalidAddressError('a host is a name or an IP address, and does not begin with "-"');
  if (port !== undefined && !(/^[1-9]\d*$/.test(port) && Number(port) <= PORT_MAX))
    throw invalidAddressError(`a port is a number from 1 to ${PORT_MAX}. Put an IPv6 address in brackets`);
  return {
    text,
    host,
    ...(user !== undefined && { user }),
    ...(port !== undefined && { port: Number(port) }),
    ...(socket !== '/' && { socket }),
  };
}

/** Returns the arguments of ssh that name the host. */
export function toSshArguments({ host, user, port }: SshAddress): string[] {
  return [...(port === undefined ? [] : ['-p', String(port)]), user === undefined ? host : `${user}@${host}`];
}

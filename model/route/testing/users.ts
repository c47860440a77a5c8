/** A user with each kind of line. The hashes come from libxcrypt and OpenSSL. */
export const USERS = [
  { name: 'bcrypt', password: 'bcrypt pw', hash: '$2y$05$abcdefghijklmnopqrstuuZD2BnU8TXlR5uXL404CgxIaYfmDG98m' },
  { name: 'costly', password: 'costly', hash: '$2b$08$abcdefghijklmnopqrstuuOLMW2A08f6uxpfBt9orXQIVRsJacQNG' },
  {
    name: 'jürgen@example.com',
    password: 'sha512 pw',
    hash: '$6$saltsalt$O0zY7W88BzuzHXDM2z0/DwXtwU.zU5ByJxSXVZXz7gWBr0PTzfRWXDnP7qRPl9xjvwdBVXQtrijVhWI1fefZi.',
  },
  { name: 'sha256', password: 'sha256 pw', hash: '$5$rounds=2000$salt$2fFfGIVBS.A2nCRjPx9H8k.4xIKRQen4BH3k2S2NdH/' },
  { name: 'md5', password: 'md5 pw', hash: '$1$salt$w9A1Cp1x1x8KQIGtqD5Ky0' },
  { name: 'sha1', password: 'sha1 pw', hash: '{SHA}Y/Xy6qKOF1R+GS8897n51eM67hk=' },
  { name: `-o'"#$\\}`, password: 'a:b #"$HOME" ü', hash: undefined },
] as const;

export const USERS_FILE = USERS.map(({ name, password, hash }) => `${name}:${hash ?? password}\n`).join('');

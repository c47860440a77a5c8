/** `ask.js LINE TIMES SOCKET` sends a line to HAProxy several times. Prints each different answer or error, as JSON. */
import { createCommandSender } from '../../agent/ingress/socket.js';
import { SystemClock } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';

const [line = '', times = '1', path = ''] = process.argv.slice(2);
const ask = createCommandSender(path, new SystemClock());
const answers = new Set<string>();
for (let i = 0; i < Number(times); i++) answers.add(await ask(line).catch(getErrorMessage));
console.log(JSON.stringify([...answers]));

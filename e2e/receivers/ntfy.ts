import { condaProgram } from '../images/conda.js';
import type { Lab } from '../lab/lab.js';
import { read, serve, writeOn, type Receiver } from './receiver.js';

const PORT = 2586;

/** Starts conda-forge's ntfy. Throws SoftwareUnavailable. */
export async function startNtfy(lab: Lab, host: string, topic = 'alerts'): Promise<Receiver> {
  // Tests ask for the messages far more often than it allows by default.
  const config = await writeOn(lab, host, 'ntfy.yml', 'visitor-request-limit-burst: 100000\n');
  const program = await condaProgram('ntfy', '2.*');
  await serve(lab, host, PORT, [program, 'serve', '--config', config, '--listen-http', `:${PORT}`]);
  return {
    args: [`ntfy+http://${host}:${PORT}/${topic}`],
    async messages() {
      const lines = (await read(lab, host, PORT, `/${topic}/json?poll=1`)).split('\n').filter(Boolean);
      const events = lines.map((line) => JSON.parse(line) as { title: string; message: string });
      return events.map(({ title, message }) => ({ title, text: message }));
    },
  };
}

import { swarmError } from '../../../lib/errors.js';
import { makeAlertChannel } from '../../../proto/alert-objects.js';
import type { Io } from '../../app.js';
import type { AddCommand } from '../shared.js';

interface Options {
  name?: string;
  kind?: string;
  urlFile?: string;
  secretFile?: string;
  caFile?: string;
}

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('[url]', 'where messages go. Without it, the command asks for it, or reads it from stdin')
    .option('--name <string>', 'Name of the channel (default: its kind)')
    .option(
      '--kind <string>',
      'ntfy, slack, discord, telegram, email, alertmanager, deadman or webhook (default: as the URL shows, else webhook)',
    )
    .option('--url-file <file>', 'File with the URL')
    .option('--secret-file <file>', 'Webhook: file with the secret that signs the messages (default: a new one)')
    .option('--ca-file <file>', "CA certificate, if the receiver's certificate is from a private CA")
    .addHelpText(
      'after',
      `
A manager sends a test message first. The URL is kept like a secret, and no command shows it again. To keep it out of
your shell's history too, leave it out and paste it when asked.

Examples:
  swarm alert add https://ntfy.sh/TOPIC
  swarm alert add ntfy+https://push.example.com/TOPIC
  swarm alert add https://hooks.slack.com/services/T0/B0/TOKEN
  swarm alert add https://discord.com/api/webhooks/ID/TOKEN
  swarm alert add 'https://api.telegram.org/botTOKEN/sendMessage?chat_id=ID'
  swarm alert add 'smtp://USER:PASSWORD@mail.example.com?from=swarm@example.com&to=ops@example.com'
  swarm alert add http://alertmanager.example.com:9093/api/v2/alerts
  swarm alert add --kind deadman https://checks.example.com/ping/TOKEN`,
    )
    .action(
      app.action<Options>(async ([given], { name = '', kind = '', urlFile, secretFile, caFile }) => {
        const { io } = app;
        const url = await urlOf(io, given, urlFile);
        const [signing_secret, ca_certificate] = [textOf(io, secretFile), textOf(io, caFile)];
        const request = { url, name, kind, signing_secret, ca_certificate };
        const answer = await app.cluster.addAlertChannel(request);
        const { spec } = makeAlertChannel(answer.channel ?? {});
        io.out(`${spec.name}\n`);
        io.err(
          spec.kind === 'deadman'
            ? 'The first ping was delivered. The leader now sends one every minute.\n'
            : `A test message was delivered (${spec.kind}). Alerts now go to this channel.\n`,
        );
        if (answer.signing_secret === '') return;
        io.err('The receiver can check the signatures with this secret. It is not shown again:\n');
        io.out(`${answer.signing_secret}\n`);
      }),
    );
};

async function urlOf(io: Io, given: string | undefined, file: string | undefined): Promise<string> {
  if (given !== undefined && file !== undefined) throw usage('give either a URL or --url-file');
  const isAsked = (given ?? file ?? '-') === '-';
  const url = isAsked ? await io.readSecret('URL of the channel: ') : (given ?? textOf(io, file));
  if (url.trim() === '') throw usage('the URL is empty. "swarm alert add --help" has examples');
  return url;
}

function textOf(io: Io, file: string | undefined): string {
  if (file === undefined) return '';
  const text = io.readFile(file);
  if (text.trim() === '') throw usage(`${file} is empty`);
  return text;
}

const usage = (why: string): Error => swarmError('USAGE', { why });

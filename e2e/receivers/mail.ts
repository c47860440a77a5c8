import { serverCertificate } from '../../manager/monitoring/channels/testing/certificate.js';
import { condaProgram } from '../images/conda.js';
import type { Lab } from '../lab/lab.js';
import { read, serve, writeOn, type Receiver } from './receiver.js';

const [SMTP_PORT, API_PORT] = [1025, 8025];

/** Starts conda-forge's Mailpit, which demands STARTTLS and a login. Throws SoftwareUnavailable. */
export async function startMailServer(lab: Lab, host: string): Promise<Receiver> {
  const { cert, key, ca } = await serverCertificate(host);
  const file = (name: string, text: string): Promise<string> => writeOn(lab, host, `mail.${name}`, text);
  await serve(lab, host, SMTP_PORT, [
    await condaProgram('mailpit', '1.*'),
    ...['--smtp', `0.0.0.0:${SMTP_PORT}`, '--listen', `127.0.0.1:${API_PORT}`, '--database', '/run/lab/mail.db'],
    ...['--smtp-tls-cert', await file('cert', cert), '--smtp-tls-key', await file('key', key)],
    ...['--smtp-auth-file', await file('logins', 'swarm:open/sesame\n'), '--smtp-require-starttls'],
    ...['--smtp-disable-rdns', '--disable-version-check'],
  ]);
  const get = async <T>(path: string): Promise<T> => JSON.parse(await read(lab, host, API_PORT, `/api/v1${path}`)) as T;
  const url = `smtp://swarm:open%2Fsesame@${host}:${SMTP_PORT}?from=swarm@example.com&to=ops@example.com`;
  return {
    args: [url, '--ca-file', await file('ca', ca)],
    async messages() {
      const { messages } = await get<{ messages: { ID: string }[] }>('/messages');
      const mails = messages.reverse().map(({ ID }) => get<{ Subject: string; Text: string }>(`/message/${ID}`));
      return (await Promise.all(mails)).map(({ Subject, Text }) => ({ title: Subject, text: Text.trim() }));
    },
  };
}

// Ports for test servers. A port stays reserved while its server is stopped, so that a parallel test
// cannot get it. The reservation is one idle connection: the kernel hands out no port that a socket
// uses, but it lets a server listen there.
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";

export interface ReservedPorts {
  readonly ports: readonly number[];
  readonly release: () => void;
}

async function reservePort(hold: (socket: Socket) => void): Promise<number> {
  const server = createServer(hold).listen(0, "127.0.0.1");
  try {
    await once(server, "listening");
    const { port } = server.address() as AddressInfo;
    const socket = connect(port, "127.0.0.1");
    hold(socket);
    await Promise.all([once(socket, "connect"), once(server, "connection")]);
    return port;
  } finally {
    server.close();
  }
}

/**
 * Calls `start` with free ports. Its result must release them on closing. If `start` fails, they are
 * released here.
 */
export async function withFreePorts<Started>(
  count: number,
  start: (reserved: ReservedPorts) => Promise<Started>,
): Promise<Started> {
  const sockets: Socket[] = [];
  const hold = (socket: Socket): void => void sockets.push(socket.on("error", () => {}).unref());
  const release = (): void => {
    for (const socket of sockets) socket.destroy();
  };
  try {
    const ports: number[] = [];
    while (ports.length < count) ports.push(await reservePort(hold));
    return await start({ ports, release });
  } catch (error) {
    release();
    throw error;
  }
}

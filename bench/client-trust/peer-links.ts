// Proxies in front of the members' peer ports, with which one member can be cut off from the others.
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";

export class PeerLinks implements Disposable {
  readonly #servers: Server[] = [];
  readonly #sockets = new Set<Socket>();
  #victim: { readonly name: string; readonly id: string } | undefined;

  /** Returns the URL that the member advertises instead of its own. */
  async advertise(name: string, peerUrl: string): Promise<string> {
    const server = createServer((near) => this.#forward(near, name, Number(new URL(peerUrl).port)));
    this.#servers.push(server.listen(0, "127.0.0.1"));
    await once(server, "listening");
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  /** Drops all peer traffic to and from this member. Its clients still reach it. */
  cutOff(name: string, id: bigint): void {
    this.#victim = { name, id: id.toString(16) };
  }

  [Symbol.dispose](): void {
    for (const server of this.#servers) server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #forward(near: Socket, name: string, port: number): void {
    const far = connect(port, "127.0.0.1");
    let sender: string | undefined;
    near.once("data", (bytes: Buffer) => {
      sender = /^X-Server-From: (\w+)/im.exec(bytes.toString("latin1"))?.[1];
    });
    const isCut = (): boolean =>
      this.#victim !== undefined && (this.#victim.name === name || this.#victim.id === sender);
    const copy = (from: Socket, to: Socket): void => {
      this.#sockets.add(from.setNoDelay(true));
      from.on("data", (bytes) => isCut() || to.write(bytes));
      from.on("error", () => {});
      from.on("close", () => {
        this.#sockets.delete(from);
        to.destroy();
      });
    };
    copy(near, far);
    copy(far, near);
  }
}

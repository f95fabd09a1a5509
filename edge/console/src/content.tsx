// Shows what users have written and uploaded. None of it can run a script, and a picture needs a click.
import { useState } from "preact/hooks";
import { clean } from "../../demo/assets/shared/displaytext.js";
import { ifThere } from "./api";
import type { Attachment, FileUrls, Message, Profile } from "./documents";
import { useLive } from "./live";
import { Text } from "./parts";
import { showJSON, size } from "./words";

const refreshUrls = 120_000; // they last for at least 5 minutes

/** The types that Muster serves inline. It serves all others, such as SVG and HTML, only as downloads. */
const isPicture = (type = "") => /^image\/(avif|bmp|gif|jpeg|png|webp)$/i.test(type);

/** Shows a picture blurred until it is clicked. */
function Picture({ url, name, revealed = false }: { url: string; name: string; revealed?: boolean }) {
  const [shown, setShown] = useState(revealed);
  const [failed, setFailed] = useState("");
  if (failed === url) return <p class="dim">This picture is gone, or the file is not a picture.</p>;
  return (
    <button type="button" class="picture" aria-pressed={shown} onClick={() => setShown(!shown)}>
      <img src={url} alt={name} loading="lazy" onError={() => setFailed(url)} />
      <span>{shown ? "Blur" : "Show picture"}</span>
    </button>
  );
}

/** Where the URLs of some files come from: the ID of an operation, and its path. */
export type FileSource = [operation: string, path: string];

function Files({ files, from }: { files: Attachment[]; from: FileSource }) {
  const live = useLive((api) => ifThere(api.getIfAllowed<FileUrls>(...from)), from[1], refreshUrls);
  const urlOf = ({ id }: Attachment) => {
    const url = live.data?.files?.find(({ file }) => file.id === id)?.url;
    return url?.startsWith("/") ? `..${url}` : url; // a proxy may have added a prefix
  };
  return (
    <ul class="files">
      {files.map((file) => {
        const [url, name] = [urlOf(file), clean(file.name) || "file"];
        return (
          <li key={file.id}>
            {url && isPicture(file.type) && <Picture url={url} name={name} />}
            <p>
              <Text of={name} /> <span class="dim">{`${file.type ?? ""}, ${size(file.size)}`}</span>{" "}
              {url && !isPicture(file.type) && (
                <a href={url} download target="_blank" rel="noreferrer">
                  Download
                </a>
              )}
            </p>
          </li>
        );
      })}
      {live.error && <li class="short">{live.error.message}</li>}
    </ul>
  );
}

/** Returns a body as plain text if that is all it holds, and otherwise as JSON, so that no field can hide anything. */
function bodyText(body: unknown): string {
  if (typeof body === "string") return body;
  const [only, ...others] = Object.entries(body ?? {});
  if (!only && typeof body === "object") return "";
  return only?.[0] === "text" && typeof only[1] === "string" && !others.length ? only[1] : showJSON(body);
}

/** Shows a message's text, and its files if they have a source. */
export function MessageContent({ message, files }: { message: Message; files?: FileSource }) {
  const body = bodyText(message.body);
  return (
    <>
      <pre dir="auto">{[body, message.text].filter(Boolean).join("\n")}</pre>
      {message.preview && message.preview !== body && <Labeled label="Preview" value={message.preview} />}
      <Labeled label="Move" value={message.move} />
      {message.files && files && <Files files={message.files} from={files} />}
    </>
  );
}

/** Shows a string as short text, and any other value as JSON. */
export const Value = ({ of }: { of: unknown }) =>
  typeof of === "string" ? <Text of={of} /> : <Text of={showJSON(of, 0)} />;

/** Shows a value after its label, unless it is missing. */
export function Labeled({ label, value }: { label: string; value: unknown }) {
  if (value === undefined || value === "") return null;
  return (
    <p>
      <span class="dim">
        <Text of={label} />:
      </span>{" "}
      <Value of={value} />
    </p>
  );
}

/** A profile's picture is on a server that its user chose. Loading it tells that server the operator's address. */
function RemotePicture({ url }: { url: string }) {
  const [loaded, setLoaded] = useState(false);
  if (loaded) return <Picture url={url} name="Profile picture" revealed />;
  return (
    <p>
      <button type="button" name="load-picture" onClick={() => setLoaded(true)}>
        Load picture from its server
      </button>
    </p>
  );
}

export function ProfileContent({ profile: { name, picture, data } }: { profile: Profile }) {
  return (
    <>
      <Labeled label="Name" value={name} />
      <Labeled label="Picture" value={picture} />
      {picture && <RemotePicture key={picture} url={picture} />}
      <Labeled label="Data" value={data} />
    </>
  );
}

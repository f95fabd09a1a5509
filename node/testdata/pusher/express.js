// A webhook receiver in Express, which prints its URL. POST /limit/SIZE sets its body limit, and until then it is down.
// GET /offsets lists the messages that have arrived.
import express from "express";

const offsets = new Set();
let parse = (_request, response) => response.sendStatus(503);

const app = express();
app.set("env", "test"); // logs no rejected requests
app.post("/limit/:size", ({ params: { size } }, response) => {
  parse = express.json(size === "default" ? {} : { limit: size });
  response.end();
});
app.post(
  "/events",
  (...args) => parse(...args),
  (request, response) => {
    for (const event of request.body.events) if (event.type === "room.message") offsets.add(event.data.offset);
    response.end();
  },
);
app.get("/offsets", (_request, response) => response.json([...offsets]));
const server = app.listen(0, "127.0.0.1", () => console.log(`http://127.0.0.1:${server.address().port}`));

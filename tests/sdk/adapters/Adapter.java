import static java.nio.charset.StandardCharsets.UTF_8;

import holdfast.ApiException;
import holdfast.AppClient;
import holdfast.Client;
import holdfast.FileStorage;
import holdfast.Json;
import holdfast.Message;
import holdfast.Options;
import holdfast.Webhooks;
import java.io.BufferedReader;
import java.io.File;
import java.io.FileOutputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.json.JSONArray;
import org.json.JSONObject;

/** The Java adapter. {@code ../adapter.mjs} describes the protocol. */
final class Adapter {
  private static final Map<String, Object> CLIENTS = new ConcurrentHashMap<>();

  public static void main(String[] args) throws Exception {
    System.setOut(new PrintStream(System.out, true, "UTF-8"));
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line; (line = input.readLine()) != null; ) {
      JSONObject order = new JSONObject(line);
      new Thread(() -> execute(order)).start();
    }
    System.exit(0);
  }

  private static void execute(JSONObject order) {
    try {
      Object result = perform(order.getString("name"), order.getString("call"), order.getJSONArray("args"));
      if (result instanceof Message) result = ((Message) result).json;
      System.out.println(Json.of("id", order.opt("id"), "ok", result));
    } catch (Exception error) {
      System.out.println(Json.of("id", order.opt("id"), "error", describe(error)));
    }
  }

  private static void report(String name, String list, Object value) {
    System.out.println(Json.of("name", name, "list", list, "value", value));
  }

  private static JSONObject describe(Throwable cause) {
    if (cause instanceof InvocationTargetException) return describe(cause.getCause());
    if (!(cause instanceof ApiException)) return Json.of("detail", cause.toString());
    ApiException error = (ApiException) cause;
    return Json.of("code", error.code, "status", error.status, "detail", error.getMessage());
  }

  private static Object perform(String name, String call, JSONArray args) throws Exception {
    Client client = CLIENTS.get(name) instanceof Client ? (Client) CLIENTS.get(name) : null;
    switch (call) {
      case "open":
        return CLIENTS.put(name, open(name, args.getJSONObject(0)));
      case "handlePresses":
        client.onPress(press -> {
          report(name, "presses", press.json);
          client.reply(press.message, "pressed");
          if (press.buttonId.equals("throw")) throw new AssertionError("thrown");
          return press.message.data.optJSONObject("completion");
        });
        return null;
      case "sendMany":
        List<CompletableFuture<Object>> sends = new ArrayList<>();
        for (String body : strings(args.getJSONArray(1))) {
          sends.add(client.enqueue(args.getString(0), body, body.equals("invalid") ? Json.of("unknown", 1) : null)
              .handle((message, error) -> error == null ? message.seq : describe(error).opt("code")));
        }
        report(name, "queued", sends.size());
        return sends.stream().map(CompletableFuture::join).collect(Collectors.toList());
      case "upload":
        return client.upload(args.getString(0), new File(args.getString(1)));
      case "download":
        try (OutputStream target = new FileOutputStream(args.getString(1))) {
          Message message = new Message(args.getJSONObject(0));
          client.download(message, message.files.get(0), target);
          return null;
        }
      case "request":
        return client.request(args.getString(0), args.getString(1), args.getJSONObject(2).optJSONObject("body"));
      case "verifyWebhook":
        Map<String, String> headers = new HashMap<>();
        args.getJSONObject(1).keys().forEachRemaining(key -> headers.put(key, args.optJSONObject(1).optString(key)));
        return Webhooks.verifyWebhook(args.getString(0), headers, args.getString(2).getBytes(UTF_8));
      case "memory":
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
      default:
        return invoke(CLIENTS.get(name), call, args);
    }
  }

  private static Object invoke(Object target, String call, JSONArray args) throws Exception {
    for (Method method : target.getClass().getMethods()) {
      if (!method.getName().equals(call) || method.getParameterCount() != args.length()) continue;
      Object[] values = new Object[args.length()];
      for (int i = 0; i < values.length; i++) {
        if (args.isNull(i)) continue;
        values[i] = method.getParameterTypes()[i] == Message.class ? new Message(args.getJSONObject(i)) : args.get(i);
      }
      return method.invoke(target, values);
    }
    throw new NoSuchMethodException(call);
  }

  private static Object open(String name, JSONObject given) throws Exception {
    Options options = new Options(strings(given.getJSONArray("addresses"))).ca(given.optString("ca", null));
    options.token(() -> {
      report(name, "tokens", given.getJSONArray("tokens").get(0));
      return (String) given.getJSONArray("tokens").remove(0);
    });
    if (given.has("token")) options.token(given.getString("token"));
    if (given.has("storage")) options.storage(new FileStorage(given.getString("storage")));
    if (given.has("app")) return new AppClient(options);
    Client client = new Client(options);
    client.onError(error -> report(name, "errors", describe(error)));
    client.onEvent(event -> {
      if (!given.has("countOnly") || event.has("message") && event.getJSONObject("message").getInt("seq") % 1000 == 0) {
        report(name, "events", event);
      }
      if (event.getString("event").equals(given.opt("closeAfter"))) client.close();
    });
    if (given.has("severalReplies")) {
      client.onMessage(message -> {
        client.reply(message, "working");
        client.reply(message, "working");
        client.reply(message, "in thread", Json.of("thread", true));
        client.sendDirect(message.senderId, "direct");
      });
    }
    if (given.has("echo")) {
      client.onMessage(message -> client.reply(message, "echo " + message.body));
      client.onMention(message -> client.reply(message, "mentioned", null, "mention"));
    }
    return client;
  }

  private static String[] strings(JSONArray array) {
    String[] strings = new String[array.length()];
    Arrays.setAll(strings, array::optString);
    return strings;
  }
}

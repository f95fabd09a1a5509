namespace Muster {
	using System.IO;
	using System.Linq;
	using System.Security.Cryptography;
	using System.Text;

	/// <summary>
	/// Persistent storage for the commands that the server has not confirmed yet. Only one running client at a time may
	/// use a user's queue. The client calls the methods on its own thread, and reports an exception as STORAGE_FAILED.
	/// It then retries, and never replaces a queue that it could not load.
	/// Treat the argument user as an opaque name of up to 262 bytes: it can also contain the app, to keep apps apart.
	/// All clients share one more name, under which they keep what they need to complete a sign-out later.
	/// </summary>
	public interface IQueueStore {
		/// <summary>Returns the text that was last saved for the user, or null or "" if there is none.</summary>
		string Load(string user);
		/// <summary>Replaces the user's text. It is "" when no command is waiting.</summary>
		void Save(string user, string queue);
	}

	/// <summary>Stores each user's queue in a file, which it replaces atomically.</summary>
	public sealed class FileQueueStore : IQueueStore {
		readonly string directory;

		/// <summary>Uses a directory, which is created when it is first needed.</summary>
		public FileQueueStore(string directory) { this.directory = directory; }

		public string Load(string user) {
			try {
				return File.ReadAllText(PathOf(user)); // File.Exists is also false for a file that is inaccessible
			} catch (IOException e) when (e is FileNotFoundException || e is DirectoryNotFoundException) {
				return null;
			}
		}

		public void Save(string user, string queue) {
			var path = PathOf(user);
			if (queue == "") {
				if (Load(user) != null) File.Delete(path);
				return;
			}
			Directory.CreateDirectory(directory);
			File.WriteAllText(path + ".new", queue);
			if (File.Exists(path)) File.Replace(path + ".new", path, null);
			else File.Move(path + ".new", path);
		}

		// A user ID can be too long for a file name, contain slashes, or differ from another only in case.
		string PathOf(string user) {
			using (var sha = SHA256.Create()) {
				var hash = sha.ComputeHash(Encoding.UTF8.GetBytes(user)).Take(16).Select(b => b.ToString("x2"));
				return Path.Combine(directory, string.Concat(hash) + ".jsonl");
			}
		}
	}
}
